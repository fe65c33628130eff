/** The stage `bad-release`: a Talos release is never fixed, and the member that got it returns to its other boot slot. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { assertSecret, assertSucceeded } from '../assertions';
import type { TestCluster } from '../test-cluster';
import { waitForControlPlane, type AgentRun } from './agent-run';
import { nextTalosPatch, watchUpgrade } from './change-stages';
import { probe, reachMachines, stopContainers, type ReachableMachine } from './direct-access';
import { reboot } from './failure-stages';
import type { Poll } from './upgrade-rules';

const CRASH_MS = 3_000;
const COMPONENT = 'kube-controller-manager';

export function badRelease({ cluster }: AgentRun): Promise<Poll[] | undefined> {
  const working = cluster.desired.talosVersion;
  const broken = nextTalosPatch(cluster);
  return watchUpgrade(cluster, async () => {
    const members = await waitForControlPlane(cluster);
    const [member, ...others] = await whileBroken(cluster, members, broken, async () => {
      const { state } = await cluster.sync({ talosVersion: broken });
      assert.equal(state, 'Failed', `The upgrade to a release that crashes ${COMPONENT} ended as ${state}.`);
      await waitForRelease(cluster, members, working);
    });
    assert.ok(member, `No member was seen on Talos ${broken}.`);
    assert.equal(others.length, 0, `Talos ${broken} reached ${others.length + 1} members.`);

    // A member whose default boot entry were still the bad release would start it now.
    await reboot(cluster, member);
    await waitForRelease(cluster, members, working);

    // The sync is refused until Quorate too has seen the member again.
    assertSucceeded(
      await cluster.eventually('the template to return', () => cluster.sync({ talosVersion: working })),
    );
    await assertSecret(cluster, 'after-create');
  });
}

/**
 * No published release is broken, so the test stops the component on each member that runs this one.
 * @returns the members that were seen on the release.
 */
async function whileBroken(
  cluster: TestCluster,
  members: readonly ReachableMachine[],
  release: string,
  work: () => Promise<void>,
): Promise<ReachableMachine[]> {
  const seen = new Set<ReachableMachine>();
  const ended = new AbortController();
  const crash = async (member: ReachableMachine): Promise<void> => {
    // A member does not answer while it reboots.
    const facts = await probe(member).catch(() => undefined);
    if (facts?.talosVersion === release) {
      seen.add(member);
      await stopContainers(member, COMPONENT).catch((error: unknown) =>
        cluster.report(`Cannot stop ${COMPONENT} on ${member.ref}: ${String(error)}`),
      );
    }
  };
  const crashing = (async (): Promise<void> => {
    while (!ended.signal.aborted) {
      await Promise.all(members.map(crash));
      await sleep(CRASH_MS);
    }
  })();
  await Promise.all([work().finally(() => ended.abort()), crashing]);
  return [...seen];
}

/** A replacement would also bring the working release, so the machines must be the same. */
async function waitForRelease(
  cluster: TestCluster,
  members: readonly ReachableMachine[],
  release: string,
): Promise<void> {
  await cluster.eventually(`the same members to work on Talos ${release}`, async () => {
    const now = await reachMachines(cluster.installation, 'control-plane');
    assert.deepEqual(refsOf(now), refsOf(members), 'A member was replaced instead of being rolled back.');
    for (const member of now) {
      const { talosVersion, staticPods } = await probe(member);
      assert.equal(talosVersion, release, `${member.ref} runs Talos ${talosVersion}.`);
      assert.equal(staticPods?.[COMPONENT], true, `${COMPONENT} is not ready on ${member.ref}.`);
    }
  });
}

const refsOf = (machines: readonly ReachableMachine[]): string[] => machines.map(({ ref }) => ref);
