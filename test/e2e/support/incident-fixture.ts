/** The three-machine cluster `pay`, the faults that it suffers, and every surface that gives a verdict on it. */
import type { Cluster, ControlPlane, Fleet } from '../../../src/cli/api/api-types';
import type { Notification } from '../../../src/domain/notifications/notification';
import { VERDICT_STATUSES, type VerdictStatus } from '../../../src/domain/planner/model/verdict';
import { displayLabel } from '../../../src/domain/shared/display-labels';
import { WebhookReceiver } from '../../fakes/webhook-receiver';
import { KubeconfigClient } from '../../support/kubeconfig-client';
import { Installation, READY_MS, until } from './installation';

export const CLUSTER = '/tenants/demo/clusters/pay';
export let installation: Installation;
let receiver: WebhookReceiver;
let kubernetes: KubeconfigClient;

type Role = 'tenant' | 'operator';
type Judged = Pick<Cluster, 'verdict'>;
const tokenOf = (role: Role): string =>
  installation.quickstart[role === 'tenant' ? 'token' : 'operatorToken'];
const get = async <T>(role: Role, path: string): Promise<T> =>
  (await installation.api(path, {}, tokenOf(role))).body as T;
export const list = async <T>(role: Role, path: string): Promise<T[]> =>
  (await get<{ items: T[] }>(role, path)).items;
export const post = (role: Role, path: string, body: object = {}) =>
  installation.api(path, { method: 'POST', body: JSON.stringify(body) }, tokenOf(role));
const plane = (): Promise<ControlPlane> => get('operator', `${CLUSTER}/control-plane`);

/** Repeats the assertions until they hold, because each surface is read at its own moment. */
const eventually = (what: string, assert: () => Promise<void>): Promise<true> =>
  until(what, READY_MS, () => assert().then(() => true as const));

export async function succeeds(requested: Promise<{ status: number; body: unknown }>): Promise<void> {
  const { status, body } = await requested;
  expect({ status, body }).toMatchObject({ status: 202 });
  const { id, operation } = body as { id?: string; operation?: { id: string } };
  const ended = await until('the operation ends', READY_MS, async () => {
    const found = await get<{ finishedAt: string | null }>(
      'tenant',
      `/tenants/demo/operations/${operation?.id ?? id}`,
    );
    return found.finishedAt === null ? undefined : found;
  });
  expect(ended).toMatchObject({ state: 'Succeeded' });
}

export const sync = (talos: string): Promise<void> =>
  succeeds(
    post('tenant', '/tenants/demo/templates:sync', {
      template: `kind: Cluster\nname: pay\nkubernetes:\n  version: v1.36.8\ntalos:\n  version: v${talos}\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: m\n`,
    }),
  );

/** The machines that were power-cycled. One that fails again within five minutes would count as still restarting. */
const cycled: string[] = [];
export const isFresh = (ref: string): boolean => !cycled.some((name) => ref.startsWith(name));

/** Does something to at most `count` of the chosen machines, and has them probed without waiting for the next idle probe. */
export async function strike(
  choose: (ref: string) => boolean,
  count: number,
  act: (ref: string) => Promise<unknown>,
): Promise<void> {
  const refs = (await installation.cloudMachines('platform')).map(({ ref }) => ref);
  await Promise.all(refs.filter(choose).slice(0, count).map(act));
  await installation.sql('UPDATE machines SET event_at = now()');
  await post('tenant', `${CLUSTER}:pause`, { reason: 'probe' });
  await post('tenant', `${CLUSTER}:resume`);
}
export const fault = (kind: 'hang' | 'none') => (machine: string) =>
  installation.simulator('PUT', '/faults', { machine, kind });

const alarms = (): string[] =>
  receiver.requests.map(({ body }) => (JSON.parse(body) as Notification).type.replace('cluster.', ''));

async function scrape(url: string, role: Role, series: RegExp): Promise<string | undefined> {
  const answer = await fetch(url, { headers: { authorization: `Bearer ${tokenOf(role)}` } });
  return series.exec(await answer.text())?.[1];
}

async function readSurfaces(): Promise<Record<string, string | undefined>> {
  const { url } = installation.quickstart;
  const statusOf = (judged: Judged | undefined) => judged?.verdict.status;
  return {
    cluster: statusOf(await get('tenant', CLUSTER)),
    list: statusOf((await list<Judged>('tenant', '/tenants/demo/clusters'))[0]),
    summary: (await get<Fleet['clusters']>('tenant', '/tenants/demo/clusters:summary')).verdicts[0]?.value,
    explain: statusOf(await get('tenant', `${CLUSTER}/explain`)),
    monitoring: statusOf(await get('tenant', `${CLUSTER}/metrics`)),
    prometheus: await scrape(`${url}/api/v1${CLUSTER}/prometheus`, 'tenant', /_verdict\{verdict="(.+)"\} 1/),
    controlPlane: statusOf((await plane()).cluster),
    fleet: (await get<Fleet>('operator', '/fleet')).clusters.verdicts[0]?.value,
    fleetList: statusOf((await list<Judged>('operator', '/fleet/clusters'))[0]),
    tenantPage: statusOf((await list<Judged>('operator', '/fleet/clusters?search=demo/&order=name'))[0]),
    home: statusOf(
      (await list<Judged>('tenant', `/tenants/demo/clusters?verdict=${VERDICT_STATUSES.join()}`))[0],
    ),
    fleetMonitoring: statusOf((await list<Judged>('operator', '/fleet/metrics'))[0]),
  };
}

/** Carries out the operator's advice for one machine. Any other that hangs then recovers by itself. */
export async function followWayOut(advised: string): Promise<void> {
  const { machine } = await until(`the advice ${advised}`, READY_MS, async () =>
    (await plane()).waysOut.find(({ action }) => action === advised),
  );
  const body = { reason: 'it hangs', ...(advised === 'override-power-cycle' && { override: 'pay' }) };
  await succeeds(post('operator', `${CLUSTER}/machines/${machine}:power-cycle`, body));
  cycled.push(machine ?? '');
  await strike(isFresh, 3, fault('none'));
}

export interface Incident {
  readonly begin: () => unknown;
  readonly verdict: Partial<Cluster['verdict']> & { readonly status: VerdictStatus };
  readonly serves: boolean;
  /** Match all of its notifications, joined by spaces: while it lasts, and after `act`. */
  readonly notified: readonly [during: RegExp, after: RegExp];
  readonly act: () => Promise<void>;
}

export function startPay(): void {
  jest.setTimeout(2 * READY_MS);
  beforeAll(async () => {
    receiver = await WebhookReceiver.start();
    installation = await Installation.start({ TENANT_BUCKET_NETWORKS: '127.0.0.1/32' });
    await sync('1.13.8');
    await post('tenant', `${CLUSTER}:back-up`);
    await until(
      'a backup',
      READY_MS,
      async () => (await get<Cluster>('tenant', CLUSTER)).backup.newestAt ?? undefined,
    );
    const events = ['cluster.down', 'cluster.recovered'];
    await post('tenant', '/tenants/demo/webhooks', { name: 'pager', url: receiver.url, events });
    const { body } = await post('tenant', `${CLUSTER}/kubeconfig`);
    kubernetes = new KubeconfigClient((body as { kubeconfig: string }).kubeconfig);
  });
  afterAll(async () => {
    await installation.remove();
    await receiver.stop();
  });
}

/** Begins the incident, checks what each surface and a client see, and ends it. */
export async function goThrough({
  begin,
  verdict,
  serves,
  notified: [during, after],
  act,
}: Incident): Promise<void> {
  const earlier = alarms().length;
  const notified = (): string => alarms().slice(earlier).join(' ');
  await begin();
  await eventually('every surface gives the verdict', async () => {
    expect((await get<Cluster>('tenant', CLUSTER)).verdict).toMatchObject(verdict);
    const surfaces = await readSurfaces();
    expect(surfaces).toEqual(Object.fromEntries(Object.keys(surfaces).map((name) => [name, verdict.status])));
    expect(notified()).toMatch(during);
    const written = await kubernetes.call('POST', '/api/v1/namespaces/default/configmaps', {
      metadata: { name: `probe-${Date.now()}` },
    });
    expect(written?.status === 201).toBe(serves);
    const attention = await list('operator', `/fleet/clusters?needsAttention=true&verdict=${verdict.status}`);
    expect(attention).toHaveLength(verdict.status === 'available' ? 0 : 1);
    const label = displayLabel(verdict.status);
    const listed = verdict.action === 'restore' ? `${label},Blocked` : label;
    expect((await installation.cli('cluster', 'list')).stdout).toMatch(new RegExp(`^pay +${listed} `, 'm'));
    for (const command of ['get', 'status', 'explain']) {
      const { stdout } = await installation.cli('cluster', command, 'pay');
      expect(stdout).toMatch(new RegExp(`^pay: ${label}[ .]`));
      expect(stdout).not.toMatch(/Degraded|✗ Available/);
    }
    // Home lists these beside the verdict. Where the tenant must act, none may advise otherwise.
    const stuck = await list<{ action: string }>('tenant', '/tenants/demo/stuck');
    if (verdict.action === 'restore') {
      expect(stuck.map(({ action }) => action)).toEqual([expect.stringContaining('quorate backup restore')]);
    }
  });
  await act();
  await eventually('the notifications have arrived', async () => expect(notified()).toMatch(after));
}
