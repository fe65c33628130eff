import { T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  ago,
  check,
  healthy,
  living,
  stepsOf,
  type Row,
} from '../../../../test/support/a-running-control-plane';
import { WAITING } from '../../../../test/support/probe-history';
import { MEMBERS_MANIFEST } from '../../konnectivity/agent-manifests';
import { OUTAGE_LIMIT_MS } from '../../machines/machine-outages';
import type { MachineView, ManifestView } from '../model/cluster-snapshot';
import { MEMBER_LIST_MS, TENANT_WAIT_MS } from '../observe/supply/observe-successor';
import { planCluster } from '../plan-cluster';

const NEW = { healthyAt: ago(10_000), memberId: 'b' };

/** `a` has an earlier size, and its successor `b` has just become a voter. */
const resizing = (history: MachineView['history'] = NEW): SnapshotBuilder =>
  living(1)
    .requested('a', { outdated: true })
    .machine('b', 'ready', { history, configAppliedAt: ago(60_000) });

const withApiDown = (given: SnapshotBuilder, ms: number): SnapshotBuilder =>
  given
    .seen('a', { kubernetesReady: false })
    .marked('a', { history: { ...healthy, memberId: 'a', unhealthySince: ago(ms) } });

const CHAIN = { names: ['b'], isNewest: true };
const rotated = (history?: MachineView['history']): SnapshotBuilder =>
  resizing(history).with({ mayServeChain: true, credentials: { crossSignedFrom: 1 } });

const listing = (list: Partial<ManifestView>, history?: MachineView['history']): SnapshotBuilder =>
  resizing(history)
    .set({ id: 'pool', name: 'pool', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w', 'ready', { setId: 'pool', history: healthy })
    .applies({ name: MEMBERS_MANIFEST, mode: 'full', need: 'nothing', ...list });

const REFUSED = {
  need: 'application',
  failure: { at: ago(1), since: T0, message: 'denied by a webhook', final: true },
} as const;
const LATE_NEW = { ...NEW, healthyAt: ago(TENANT_WAIT_MS) };

describe('the old machine of a resize', () => {
  test.each<Row>([
    { name: 'leaves when its successor serves', given: resizing(), steps: ['RequestDeprovision a'] },
    {
      name: "stays while its successor's API server is not ready",
      given: resizing().seen('b', { kubernetesReady: false }),
      steps: [],
    },
    {
      name: 'stays if its own API server has only just failed',
      given: withApiDown(resizing().seen('b', { kubernetesReady: false }), 10_000),
      steps: [],
    },
    {
      name: 'leaves without a ready successor once its own outage is confirmed',
      given: withApiDown(resizing().seen('b', { kubernetesReady: false }), OUTAGE_LIMIT_MS),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'stays for a successor that is no voter, even after a confirmed outage',
      given: withApiDown(
        living(1)
          .requested('a', { outdated: true })
          .machine('b', 'waiting', { configAppliedAt: ago(60_000) }),
        OUTAGE_LIMIT_MS,
      ),
      steps: [],
    },
    {
      name: 'stays while its successor waits for an extension service',
      given: resizing().seen('b', WAITING),
      steps: [],
    },
    {
      name: 'stays while its waiting successor gets a corrected config',
      given: resizing().seen('b', WAITING).marked('b', { desiredConfigHash: 'corrected' }),
      steps: ['ApplyConfig b'],
    },
    {
      name: 'stays although its waiting successor needs a corrected image',
      given: resizing()
        .seen('b', { ...WAITING, schematicId: 'bad' })
        .marked('b', { wantedSchematic: 'good' }),
      steps: [],
    },
    {
      name: 'leaves if it waits for an extension service like its successor',
      given: resizing().seen('a', WAITING).seen('b', WAITING),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'stays while its successor has no agent',
      given: resizing({ ...NEW, agentlessSince: ago(10_000) }).seen('b', { lacksAgents: true }),
      steps: [],
    },
    {
      name: 'leaves if the tenant keeps the agents away for five minutes',
      given: resizing({ ...NEW, agentlessSince: ago(TENANT_WAIT_MS) }).seen('b', { lacksAgents: true }),
      steps: ['RequestDeprovision a'],
    },
    { name: 'stays after a rotation while its successor has no chain', given: rotated(), steps: [] },
    {
      name: 'stays while its successor gets the config that serves the chain',
      given: rotated({ ...LATE_NEW, chainNames: ['b'] })
        .seen('b', { servingChain: CHAIN })
        .marked('b', { desiredConfigHash: 'with-chain' }),
      steps: ['ApplyConfig b'],
    },
    {
      name: 'leaves when its successor serves the chain',
      given: rotated({ ...NEW, chainNames: ['b'] }).seen('b', { servingChain: CHAIN }),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'leaves if no chain appears within five minutes',
      given: rotated(LATE_NEW),
      steps: ['RequestDeprovision a'],
    },
    {
      name: 'stays until the kubelets have delivered the list of members',
      given: listing({ appliedAt: ago(MEMBER_LIST_MS - 1) }),
      steps: [],
    },
    {
      name: 'leaves once the list of members has been delivered',
      given: listing({ appliedAt: ago(MEMBER_LIST_MS) }),
      steps: ['RequestDeprovision a'],
    },
    { name: 'stays while a webhook refuses the list of members', given: listing(REFUSED), steps: [] },
    {
      name: 'leaves if a webhook refuses that list for five minutes',
      given: listing(REFUSED, LATE_NEW),
      steps: ['RequestDeprovision a'],
    },
    {
      name: "stays in etcd if its successor's API server fails after the removal was requested",
      given: resizing()
        .leaving('a', { deprovisionRequestedAt: ago(1) })
        .seen('b', { kubernetesReady: false }),
      steps: [],
    },
  ])('$name', check);

  test('says what its successor lacks', () => {
    const { explain } = planCluster(resizing().seen('b', { kubernetesReady: false }).build());
    expect(explain.waiting).toContainEqual({
      on: 'a',
      cause: 'SuccessorNotReady',
      message: 'removal is waiting for b to be ready (its API server is not ready)',
    });
  });
});

test("a machine that the template drops stays while its successor's API server is not ready", () => {
  const given = living(1, '')
    .set({ id: 'cps', name: 'control-planes', replicas: 1, sourceKind: 'machines', wantedMachineIds: ['b'] })
    .bare('a', 'ready', { history: healthy })
    .bare('b', 'ready', { history: NEW })
    .seen('b', { kubernetesReady: false })
    .named('b', 'allocated');
  check({ name: '', given, steps: [] });
});

describe('a request to replace a member that serves', () => {
  const asked = (history: MachineView['history'] = healthy): SnapshotBuilder =>
    living(3, '')
      .machine('a', 'ready', { history: { ...history, memberId: 'a' } })
      .machine('b', 'ready', { history: { ...history, memberId: 'b' } })
      .machine('c', 'ready', {
        history: healthy,
        replacementAsked: { by: 'ann', at: ago(1), reason: 'disk' },
      });
  const agentless = (ms: number): SnapshotBuilder =>
    asked({ ...healthy, agentlessSince: ago(ms) })
      .seen('a', { lacksAgents: true })
      .seen('b', { lacksAgents: true });
  const refusal = { steps: ['RefuseReplacement c'], refused: ['Remediate c LastServer'] };

  test.each<Row>([
    {
      name: 'runs if one other member serves',
      given: asked().seen('a', { lacksAgents: true }),
      steps: ['Remediate c'],
    },
    {
      name: 'is refused if it has the only ready API server',
      given: asked().seen('a', { kubernetesReady: false }).seen('b', { kubernetesReady: false }),
      ...refusal,
    },
    { name: 'is refused if only it has konnectivity agents', given: agentless(10_000), ...refusal },
    {
      name: 'runs if the tenant keeps the agents from the others for five minutes',
      given: agentless(TENANT_WAIT_MS),
      steps: ['Remediate c'],
    },
    {
      name: 'is refused if the others are new and do not serve the chain yet',
      given: asked(NEW).with({ mayServeChain: true, credentials: { crossSignedFrom: 1 } }),
      ...refusal,
    },
  ])('$name', check);
});

describe('a successor of a restored control plane', () => {
  const restored = (msAgo: number, list: Partial<ManifestView>, replicas = 1): SnapshotBuilder => {
    const endedAt = ago(msAgo).toISOString();
    return living(replicas, 'a')
      .requested('a', { outdated: replicas === 1 })
      .with({ backup: { failures: 0, lastRestore: { from: endedAt, until: endedAt, endedAt } } })
      .set({ id: 'pool', name: 'pool', role: 'worker', sourceKind: 'class', replicas: 1 })
      .machine('w', 'ready', { setId: 'pool', history: healthy })
      .applies({ name: MEMBERS_MANIFEST, mode: 'full', need: 'nothing', ...list });
  };

  const steps = ['CreateRequests control-planes'];

  test.each<Row>([
    {
      name: 'waits until the kubelets have delivered the list',
      given: restored(0, { appliedAt: ago(MEMBER_LIST_MS - 1) }),
      steps: [],
    },
    { name: 'is requested once they have', given: restored(0, { appliedAt: ago(MEMBER_LIST_MS) }), steps },
    {
      name: 'waits while a webhook refuses the list',
      given: restored(TENANT_WAIT_MS - 1, REFUSED),
      steps: [],
    },
    {
      name: 'is requested if it refuses it for five minutes',
      given: restored(TENANT_WAIT_MS, REFUSED),
      steps,
    },
    {
      name: 'is requested at once if the restored API server is down',
      given: withApiDown(restored(0, { appliedAt: ago(0) }), OUTAGE_LIMIT_MS),
      steps,
    },
    {
      name: 'waits in a resize to three machines too',
      given: restored(0, { appliedAt: ago(0) }, 3).requested('a', { outdated: true }),
      steps: [],
    },
    {
      name: 'is requested at once if members are missing',
      given: restored(0, { appliedAt: ago(0) }, 3),
      steps,
    },
  ])('$name', check);
});

describe('after a resize is taken back, beside an established member with stale pod statuses, the new one', () => {
  const takenBack = (containers: string[], firstSeenAt = T0): SnapshotBuilder =>
    living(1, 'ab')
      .marked('a', { firstSeenAt })
      .seen('a', {
        staticPodSpecs: { 'kube-scheduler': 'spec' },
        runningContainers: { 'kube-scheduler': containers },
        podStatusesStale: true,
      })
      .marked('b', { firstSeenAt: ago(60_000) })
      .requested('b', { outdated: true });

  test('leaves if the components of that member run', () => {
    expect(stepsOf(takenBack(['1']))).toEqual(['RequestDeprovision b']);
  });

  test('stays if one of them does not', () => {
    expect(stepsOf(takenBack([]))).toEqual([]);
  });

  test('stays if that member has no konnectivity agent', () => {
    expect(stepsOf(takenBack(['1']).seen('a', { lacksAgents: true }))).toEqual([]);
  });

  test('stays if that member is the newer one, and so on trial', () => {
    expect(stepsOf(takenBack(['1'], ago(0)))).toEqual([]);
  });
});
