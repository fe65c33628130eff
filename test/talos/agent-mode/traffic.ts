/** A pod on each worker that calls the webhook's pod on the other one, by its address. */
import assert from 'node:assert/strict';
import { isIPv6 } from 'node:net';
import type { TestCluster } from '../test-cluster';
import { create, readyPods } from './add-ons';
import { reachMachines, readFile } from './direct-access';
import { POLICY_PORT } from './policy-webhook';
import { formatSeconds, measureGaps, parseWrites, type Write } from './write-history';
import { TRAFFIC_FILE, trafficManifest } from './writer-manifests';

export const describeTraffic = (gapMs: number | undefined): string =>
  gapMs === undefined
    ? 'traffic between pods was not measured, because that needs the stages add-ons and start-writers'
    : `longest gap in traffic between pods ${formatSeconds(gapMs)}`;

export class Traffic {
  private paths: readonly string[] = [];
  /** Each worker's successful requests before the measurement. */
  private earlier: readonly Write[][] = [];

  constructor(private readonly cluster: TestCluster) {}

  /** Returns once both pods reach their peers. */
  async start(image: string): Promise<void> {
    const { cluster } = this;
    const servers = await cluster.eventually('the pods of the webhook', () => readyPods(cluster));
    const paths: string[] = [];
    for (const {
      spec: { nodeName = '' },
    } of servers) {
      const address = servers.find(({ spec }) => spec.nodeName !== nodeName)?.status.podIP ?? '';
      const url = `https://${isIPv6(address) ? `[${address}]` : address}:${POLICY_PORT}/`;
      const manifest = trafficManifest(image, nodeName, url);
      await create(cluster, manifest);
      paths.push(`${manifest.path}/traffic-${nodeName}`);
    }
    this.earlier = await this.waitForTraffic();
    this.paths = paths;
  }

  /** The longest time in which either pod got no answer. It deletes the pods. Undefined if they were not started. */
  async measure(): Promise<number | undefined> {
    if (this.paths.length === 0) {
      return undefined;
    }
    const gaps = (await this.waitForTraffic()).map((requests, index) => {
      const earlier = this.earlier[index] ?? [];
      return measureGaps(earlier, requests.slice(earlier.length)).longestGapMs;
    });
    for (const path of this.paths) {
      await this.cluster.kubernetes('DELETE', path);
    }
    return Math.max(...gaps);
  }

  /** Waits for a new answer on each worker, so that no gap is left open. */
  private waitForTraffic(): Promise<Write[][]> {
    let before: readonly Write[][] | undefined;
    return this.cluster.eventually(
      `a pod on each worker to record an answer in ${TRAFFIC_FILE}`,
      async () => {
        const workers = await reachMachines(this.cluster.installation, 'worker');
        const records = await Promise.all(
          workers.map(async (one) => parseWrites(await readFile(one, TRAFFIC_FILE))),
        );
        const first = (before ??= records);
        assert.ok(
          records.every(({ length }, index) => length > (first[index]?.length ?? 0)),
          'A pod gets no answer.',
        );
        return records;
      },
    );
  }
}
