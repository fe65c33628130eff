import { aCluster, later, T0, type SnapshotBuilder } from '../../../../../test/support/a-cluster';
import { detectQuorumLoss, LOST_AFTER_MS } from './quorum-loss';
import { planCluster } from '../../plan-cluster';

const NOW = later(3_600_000);
const silent = (ms: number): object => ({
  history: { healthyAt: T0, unhealthySince: new Date(NOW.getTime() - ms) },
});

/** In 'a b! c? d~', a is up, b has long been unreachable, c briefly, and the provider no longer has d. */
function cluster(text: string): SnapshotBuilder {
  const names = text.split(' ');
  const given = aCluster(names.length).at(NOW).with({ bootstrappedAt: T0, wasReady: true });
  const hasNoQuorum = names.filter((word) => word.length > 1).length > names.length / 2;
  for (const word of names) {
    const name = word.charAt(0);
    if (word === name) {
      given.machine(name, 'ready');
      if (hasNoQuorum) {
        const etcd = { memberId: name, members: [], isLearner: false, alarms: [] };
        given.seen(name, { kubernetesReady: false, etcd }).marked(name, silent(LOST_AFTER_MS));
      }
      continue;
    }
    given.members({ id: name, hostname: name, isLearner: false });
    given.machine(name, word.endsWith('~') ? 'gone' : 'down', silent(word.endsWith('!') ? LOST_AFTER_MS : 1));
  }
  return given;
}

test.each([
  ['a b c', false],
  ['a b c!', false],
  ['a b! c?', false],
  ['a b! c!', true],
  ['a b! c~', true],
  ['a? b? c?', false],
  ['a! b! c?', false],
  ['a! b! c!', true],
  ['a?', false],
  ['a!', true],
  ['a~', true],
  ['a b c d! e!', false],
  ['a b c! d! e~', true],
])('a control plane of [%s] is lost: %s', (text, expected) => {
  const snapshot = cluster(text).build();
  expect(detectQuorumLoss(snapshot) !== undefined).toBe(expected);
  const { conditions, steps, stuck } = planCluster(snapshot);
  expect(conditions.some((c) => c.type === 'EtcdHealthy' && c.reason === 'Lost')).toBe(expected);
  expect(stuck.some((s) => s.waitsFor === 'Restore')).toBe(expected);
  if (expected) {
    // After a quorum loss, no step touches the remaining members or their data.
    expect(steps.filter((s) => /Member|LeaveEtcd|Remediate|Reset/.test(s.type))).toEqual([]);
  }
});

test('a cluster that never had etcd cannot lose quorum', () => {
  expect(detectQuorumLoss(aCluster(1).machine('a', 'gone').build())).toBeUndefined();
});

it('counts a loss from when the member stopped answering, not from when it became unhealthy', () => {
  const lossIfSilentSince = (silentSince: Date) =>
    detectQuorumLoss(
      aCluster(1)
        .at(later(LOST_AFTER_MS))
        .with({ bootstrappedAt: T0 })
        .machine('a', 'down')
        .marked('a', { history: { unhealthySince: T0, silentSince } })
        .build(),
    );
  expect(lossIfSilentSince(later(LOST_AFTER_MS - 1))).toBeUndefined();
  expect(lossIfSilentSince(T0)).toMatchObject({ lost: 1 });
});

test.each([
  ['a b? c?', false],
  ['a b! c!', true],
])('a resize of [%s] is blocked, and a restore is advised: %s', (text, expected) => {
  const { explain, stuck } = planCluster(cluster(text).machine('d', 'maintenance').build());
  expect(explain.refused).toContainEqual(expect.objectContaining({ target: 'd', reason: 'QuorumLost' }));
  expect(JSON.stringify([explain, stuck]).includes('restore')).toBe(expected);
});
