/** One three-machine cluster goes through incidents and planned work. Every surface must give the same verdict. */
import type { ClusterMachine } from '../../src/cli/api/api-types';
import {
  CLUSTER,
  fault,
  followWayOut,
  goThrough,
  installation,
  isFresh,
  list,
  post,
  startPay,
  strike,
  succeeds,
  sync,
  type Incident,
} from './support/incident-fixture';

startPay();

const destroy = (ref: string) => installation.simulator('DELETE', `/machines/${ref}`);

let restored: Promise<void> = Promise.resolve();
let upgraded: Promise<void> = Promise.resolve();

/** The remaining machine hangs meanwhile, so that it is not wiped and the restore lasts until the next row ends it. */
async function restoreAsTenant(): Promise<void> {
  await strike(isFresh, 1, fault('hang'));
  const [backup] = await list<{ id: string }>('tenant', '/tenants/demo/backups?cluster=pay');
  const requested = post('tenant', `${CLUSTER}:restore`, { backup: backup?.id, reason: 'quorum is lost' });
  expect(await requested).toMatchObject({ status: 202 });
  restored = succeeds(requested);
}

const ROWS: readonly (Incident & { readonly incident: string })[] = [
  {
    incident: 'two machines hung',
    begin: () => strike(isFresh, 2, fault('hang')),
    verdict: {
      status: 'at-risk',
      actor: 'platform',
      action: null,
      message: expect.stringContaining('2 of 3'),
    },
    serves: true,
    notified: [/^at_risk$/, /^at_risk recovered$/],
    act: () => followWayOut('override-power-cycle'),
  },
  {
    incident: 'two machines destroyed',
    begin: async () => {
      // The provider is not asked about a machine for two minutes after its power cycle.
      await installation.sql(
        "UPDATE machine_requests SET power_asked_at = power_asked_at - interval '2 minutes'",
      );
      const survivor = (await installation.cloudMachines('platform')).find(({ ref }) => isFresh(ref));
      await strike((ref) => ref !== survivor?.ref, 2, destroy);
    },
    verdict: { status: 'unavailable', reason: 'QuorumLost', actor: 'tenant', action: 'restore' },
    serves: false,
    // The doubt before the outage is confirmed is announced if it lasts.
    notified: [/^(at_risk )?down$/, /^(at_risk )?down$/],
    act: restoreAsTenant,
  },
  {
    incident: 'a restore',
    begin: () => undefined,
    verdict: { status: 'restoring', actor: 'nobody', action: null },
    serves: false,
    notified: [/^$/, /^recovered$/],
    act: () => strike(isFresh, 3, fault('none')).then(() => restored),
  },
  {
    incident: 'an upgrade',
    begin: () => void (upgraded = sync('1.13.9')),
    verdict: { status: 'available', actor: 'nobody', action: null },
    serves: true,
    notified: [/^$/, /^$/],
    act: () => upgraded,
  },
];

test.each(ROWS)(
  'with $incident, every surface says $verdict.status, a client agrees, and the advice is accepted',
  goThrough,
);

test('after the upgrade, the list shows the version that the machines run', async () => {
  const machines = await list<ClusterMachine>('tenant', `${CLUSTER}/machines`);
  expect(machines.map(({ talosVersion }) => talosVersion)).toEqual(['1.13.9', '1.13.9', '1.13.9']);
  expect(await list('tenant', '/tenants/demo/clusters')).toMatchObject([
    { runningVersions: { talos: ['1.13.9'], kubernetes: ['1.36.8'] } },
  ]);
});
