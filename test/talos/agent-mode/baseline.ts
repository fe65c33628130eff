/** `--baseline`: how long a control plane takes with Quorate, against `talosctl` by hand on the same machines. */
import assert from 'node:assert/strict';
import { assertSucceeded } from '../assertions';
import { MissedTarget, type Stage } from '../run-stages';
import { CLUSTER, type Size } from '../template';
import type { TestCluster } from '../test-cluster';
import { waitForAgent, type AgentRun } from './agent-run';
import { ByHand } from './by-hand';
import { PLATFORM_PROVIDER, remove } from './change-stages';
import { compareMedians, type CreationTimes } from './creation-times';
import { listMachines } from './direct-access';
import {
  RETRY_MS,
  waitForFirstPod,
  waitForThreeApiServers,
  type Milestone,
  type NewControlPlane,
} from './milestones';
import { formatSeconds } from './write-history';

interface Comparison {
  readonly size: Size;
  readonly goal: string;
  readonly milestone: Milestone;
  readonly maxRatio: number;
}

const COMPARISONS: readonly Comparison[] = [
  { size: 'xs', goal: "a Deployment's first pod object", milestone: waitForFirstPod, maxRatio: 0.5 },
  { size: 'm', goal: 'three ready API servers', milestone: waitForThreeApiServers, maxRatio: 0.8 },
];

const ROUNDS = [1, 2, 3];

/** Only one control plane exists at a time, so that they do not compete for the host. */
export function baselineStages({ cluster, agents }: AgentRun): Stage[] {
  let byHand: ByHand | undefined;
  const stage = (name: string, run: Stage['run']): Stage => ({
    name,
    run: () => {
      cluster.startStage();
      return run();
    },
  });
  return COMPARISONS.flatMap(({ size, goal, milestone, maxRatio }) => {
    const times: CreationTimes = { quorate: [], default: [], fast: [] };
    const record = (way: keyof CreationTimes, ms: number): string => {
      times[way].push(ms);
      return `${goal} after ${formatSeconds(ms)}`;
    };
    const byHandStages = (round: number, kubelet: 'default' | 'fast'): Stage[] => [
      stage(`${size} by hand with the ${kubelet} kubelet, round ${round}`, async () => {
        byHand ??= await ByHand.start(cluster, agents);
        await byHand.destroy();
        const start = performance.now();
        await milestone(cluster, await byHand.create(size, kubelet));
        return record(kubelet, performance.now() - start);
      }),
      {
        ...stage(`destroy ${size} by hand`, async () => byHand?.destroy()),
        runsAfterFailure: () => byHand?.hasMachines === true,
      },
    ];
    const roundStages = (round: number): Stage[] => [
      ...byHandStages(round, 'default'),
      ...byHandStages(round, 'fast'),
      stage(`${size} with Quorate, round ${round}`, async () =>
        record('quorate', await timeQuorate(cluster, size, milestone)),
      ),
      { ...stage(`delete ${size}`, () => remove({ cluster })), runsAfterFailure: () => cluster.created },
    ];
    return [
      ...ROUNDS.flatMap(roundStages),
      stage(`medians of ${size}`, async () => {
        const { text, isMet } = compareMedians(times, maxRatio);
        if (!isMet) {
          throw new MissedTarget(text);
        }
        return text;
      }),
    ];
  });
}

/** The clock runs from the start of the sync command to the milestone, which may come before the cluster is Ready. */
async function timeQuorate(cluster: TestCluster, size: Size, milestone: Milestone): Promise<number> {
  await waitForAgent(cluster, 'platform', PLATFORM_PROVIDER);
  const start = performance.now();
  const [elapsed] = await Promise.all([
    reachControlPlane(cluster)
      .then((controlPlane) => milestone(cluster, controlPlane))
      .then(() => performance.now() - start),
    cluster.sync({ size }).then(assertSucceeded),
  ]);
  return elapsed;
}

/** It uses the REST API, because starting the CLI every second would take CPU from the machines. */
async function reachControlPlane(cluster: TestCluster): Promise<NewControlPlane> {
  const { installation } = cluster;
  const kubeconfig = await cluster.eventually(
    'a kubeconfig',
    async () => {
      const path = `/tenants/demo/clusters/${CLUSTER}/kubeconfig`;
      // Like the baseline's, this certificate must work at each API server directly.
      const request = { method: 'POST', body: JSON.stringify({ ttlSeconds: 86_400, breakGlass: true }) };
      const { status, body } = await installation.api(path, request);
      assert.equal(status, 201, JSON.stringify(body));
      return (body as { kubeconfig: string }).kubeconfig;
    },
    RETRY_MS,
  );
  const listEndpoints = async (): Promise<string[]> =>
    (await listMachines(installation)).map(({ kubernetesEndpoint }) => kubernetesEndpoint);
  return { kubeconfig, listEndpoints };
}
