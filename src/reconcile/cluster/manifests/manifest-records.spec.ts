import { T0 } from '../../../../test/support/a-cluster';
import { aMachineRow, aSetRow, clusterRows, type RowValues } from '../../../../test/support/cluster-rows';
import { SETTINGS } from '../../../../test/support/step-tools';
import { AGENTS_MANIFEST, MEMBERS_MANIFEST } from '../../../domain/konnectivity/agent-manifests';
import { DIALS_MEMBERS } from '../../../domain/konnectivity/konnectivity';
import type { MachineRequestView } from '../../../domain/planner/model/cluster-snapshot';
import type { ClusterRow, MachineRow } from '../cluster-rows';
import { hashOf, manifestsOf, restartHashes, viewManifests } from './manifest-records';
import type { ManifestRecord } from '../../../domain/planner/model/stored/manifests';

const APPLIED: ManifestRecord = { mode: 'full', objects: [], hash: 'earlier', appliedAt: T0 };

function render(revision: number, applied: readonly string[], values: RowValues = {}) {
  const records = Object.fromEntries(applied.map((name) => [name, APPLIED]));
  const cluster = { konnectivityDefault: true, platformConfig: { revision }, manifests: records };
  const manifests = manifestsOf(clusterRows({ ...values, cluster }), SETTINGS);
  const contentOf = (name: string): string => manifests.find((one) => one.name === name)?.content ?? '';
  return {
    agents: contentOf(AGENTS_MANIFEST),
    members: contentOf(MEMBERS_MANIFEST),
    view: viewManifests(manifests, records).find(({ name }) => name === MEMBERS_MANIFEST),
  };
}

test.each([
  ['a new cluster', 3, [], true, 'application'],
  ['an earlier platform config', 2, [AGENTS_MANIFEST], false, undefined],
  ['a rollout that has not begun', 3, [AGENTS_MANIFEST], false, 'restart'],
  ['a rollout that has begun', 3, [AGENTS_MANIFEST, MEMBERS_MANIFEST], true, 'application'],
  ['a rollout that was undone', 2, [AGENTS_MANIFEST, MEMBERS_MANIFEST], false, 'removal'],
])('%s (revision %d, applied: %j) has direct routes: %s, and its list needs: %s', (...given) => {
  const [, revision, applied, isDirect, need] = given;
  const { agents, view } = render(revision, applied);
  expect(agents.includes(DIALS_MEMBERS)).toBe(isDirect);
  expect(view?.restartsAgents === true ? 'restart' : view?.need).toBe(need);
});

test('the member list has one address for each control-plane machine that has not left, and the agents do not depend on it', () => {
  const at = (id: string, addresses: string[], values: Partial<MachineRow> = {}): MachineRow =>
    aMachineRow(id, { requestId: id, history: { addresses }, ...values });
  const request = (id: string, values: Partial<MachineRequestView>): MachineRequestView => ({
    id,
    name: id,
    setId: aSetRow().id,
    phase: 'Joined',
    createdAt: T0,
    neverClaimed: false,
    givenUp: false,
    outdated: false,
    moveSide: 'none',
    placement: 'current',
    ...values,
  });
  const { agents, members } = render(3, [], {
    requests: [request('leaving', { deprovisionRequestedAt: T0 }), request('left', { gateOpenedAt: T0 })],
    machines: [
      at('dual-stack', ['2001:db8::1', '192.0.2.1', '198.51.100.1']),
      at('unreachable', ['2001:db8::2'], { facts: { contact: 'unreachable' } }),
      at('leaving', ['192.0.2.3']),
      at('left', ['192.0.2.4']),
      at('gone', ['192.0.2.5'], { gone: true }),
      at('worker', ['192.0.2.6'], { setId: 'workers' }),
      at('unseen', []),
    ],
  });
  expect(JSON.parse(members)).toMatchObject({ data: { addresses: '192.0.2.1\n192.0.2.3\n2001:db8::2' } });
  expect(agents).toBe(render(3, []).agents);
});

test.each([
  [3, [AGENTS_MANIFEST, MEMBERS_MANIFEST], 'haproxy:3.2.4-'],
  [4, [AGENTS_MANIFEST], 'haproxy:3.2.4-'],
  [4, [AGENTS_MANIFEST, MEMBERS_MANIFEST], 'haproxy:3.2.22-'],
  [4, [], 'haproxy:3.2.22-'],
  [5, [AGENTS_MANIFEST], 'haproxy:3.2.4-'],
  [5, [AGENTS_MANIFEST, MEMBERS_MANIFEST], 'haproxy:3.2.27-'],
  [6, [AGENTS_MANIFEST, MEMBERS_MANIFEST], 'haproxy:3.2.31-'],
])('the agents of revision %d (applied: %j) run only %s', (revision, applied, image) => {
  expect(new Set(render(revision, applied).agents.match(/haproxy:[\d.]+-/g))).toEqual(new Set([image]));
});

describe("a change of the agents' manifest", () => {
  const agentsOf = (cluster: Partial<ClusterRow>) => {
    const rows = clusterRows({ cluster: { konnectivityDefault: true, ...cluster } });
    return manifestsOf(rows, SETTINGS).find(({ name }) => name === AGENTS_MANIFEST)!;
  };
  const OLD = agentsOf({ platformConfig: { revision: 3 } });
  const NEW = agentsOf({ platformConfig: { revision: 4 } });
  const MOVED = agentsOf({ platformConfig: { revision: 4 }, endpointHost: 'other.test' });
  const MOVED_OLD = agentsOf({ platformConfig: { revision: 3 }, endpointHost: 'other.test' });
  const overrides = { 'docker.io/library/haproxy': 'registry.test/haproxy' };
  const MIRRORED = agentsOf({ platformConfig: { revision: 4, images: { overrides, workerMirrors: {} } } });
  const OF_RELEASE_6: ManifestRecord = { ...APPLIED, hash: hashOf(OLD.content) };

  const after = (...applied: (typeof OLD)[]): ManifestRecord =>
    applied.reduce(
      (before, one) => ({ ...APPLIED, hash: hashOf(one.content), ...restartHashes(one, before) }),
      OF_RELEASE_6,
    );
  const { hash: revertedHash, ...restored } = after(OLD);

  test.each([
    ["a release's new image, after 0.6.0", OF_RELEASE_6, NEW, true],
    ["a release's new image", after(OLD), NEW, true],
    ["a release's new image, after a restore", { ...restored, revertedHash }, NEW, true],
    ["an operator's other registry", after(NEW), MIRRORED, true],
    ['a second try after a rollback', after(NEW, OLD), NEW, true],
    ['a rollback', after(NEW), OLD, false],
    ['a rollback after a check for drift', after(NEW, NEW), OLD, false],
    ['another address of the gateway', after(OLD), MOVED, false],
    ['another address that comes with the upgrade from 0.6.0', OF_RELEASE_6, MOVED_OLD, false],
    ['the first application', undefined, NEW, false],
  ])('%s is a planned restart or not', (_, record, wanted, isPlanned) => {
    const [view] = viewManifests([wanted], record === undefined ? {} : { [AGENTS_MANIFEST]: record });
    expect([view?.need, view?.restartsAgents === true]).toEqual(['application', isPlanned]);
  });
});
