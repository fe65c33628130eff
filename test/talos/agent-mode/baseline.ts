/** `--baseline`: how long a control plane takes with Quorate, against `talosctl` by hand on the same machines. */
import assert from 'node:assert/strict';
import { assertSucceeded } from '../assertions';
import type { Stage } from '../run-stages';
import { CLUSTER, type Size } from '../template';
import type { TestCluster } from '../test-cluster';
import { waitForAgent, type AgentRun } from './agent-run';
import { ByHand } from './by-hand';
import { PLATFORM_PROVIDER, remove } from './change-stages';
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
}

const COMPARISONS: readonly Comparison[] = [
  { size: 'xs', goal: "a Deployment's first pod object", milestone: waitForFirstPod },
  { size: 'm', goal: 'three ready API servers', milestone: waitForThreeApiServers },
];

const describeRatio = (goal: string, quorateMs: number, byHandMs: number): string =>
  `${goal} after ${formatSeconds(quorateMs)}, against ${formatSeconds(byHandMs)} by hand: ${(quorateMs / byHandMs).toFixed(2)}x`;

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
  return COMPARISONS.flatMap(({ size, goal, milestone }) => {
    let byHandMs = 0;
    return [
      stage(`${size} by hand`, async () => {
        byHand ??= await ByHand.start(cluster, agents);
        await byHand.destroy();
        const start = performance.now();
        await milestone(cluster, await byHand.create(size));
        byHandMs = performance.now() - start;
        return `${goal} after ${formatSeconds(byHandMs)}`;
      }),
      {
        ...stage(`destroy ${size} by hand`, async () => byHand?.destroy()),
        runsAfterFailure: () => byHand?.hasMachines === true,
      },
      stage(`${size} with Quorate`, async () =>
        describeRatio(goal, await timeQuorate(cluster, size, milestone), byHandMs),
      ),
      { ...stage(`delete ${size}`, () => remove({ cluster })), runsAfterFailure: () => cluster.created },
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
      const request = { method: 'POST', body: JSON.stringify({ ttlSeconds: 86_400 }) };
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
