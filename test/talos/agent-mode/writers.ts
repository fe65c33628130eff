/** Starts the writer pods, and compares what they recorded with what Kubernetes has stored. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestCluster } from '../test-cluster';
import { reachMachines, readFile } from './direct-access';
import {
  countUnauthorized,
  findMissing,
  measureGaps,
  parseWrites,
  type DiscardedPeriod,
  type Write,
  type WriteFigures,
} from './write-history';
import { RECORDS_FILE, writerManifests, WRITERS, WRITTEN_OBJECTS } from './writer-manifests';

interface ObjectList {
  readonly metadata: { readonly continue?: string };
  readonly items: readonly { readonly metadata: { readonly name: string } }[];
}

export interface StageWrites extends WriteFigures {
  readonly firstLost: Write | undefined;
}

export class Writers {
  areStarted = false;
  /** One entry for each call of `measure`. */
  readonly measured: StageWrites[] = [];
  private readonly periods: DiscardedPeriod[] = [];
  /** The writes that earlier stages have counted, by name. */
  private readonly counted = new Map<string, Write>();
  private readonly reportedMissing = new Set<string>();

  constructor(private readonly cluster: TestCluster) {}

  async start(image: string): Promise<void> {
    for (const { path, body } of writerManifests(image)) {
      const answer = await this.cluster.kubernetes('POST', path, body);
      // 409: an earlier attempt had already created it.
      assert.ok([201, 409].includes(answer.status), `POST ${path}: ${JSON.stringify(answer.body)}`);
    }
    this.areStarted = true;
  }

  expectDiscarded(period: DiscardedPeriod): void {
    this.periods.push(period);
  }

  /** Waits until both pods write, so that no outage is left open. Returns the figures since the previous call. */
  async measure(): Promise<StageWrites> {
    const all = await this.waitForWrites();
    // Listing after reading the records means that every recorded write must be in the list.
    const stored = await this.cluster.eventually('the list of written objects', () => this.listStored());
    const earlier = [...this.counted.values()];
    const writes = all.filter(({ name }) => !this.counted.has(name));
    const unreported = [...earlier, ...writes].filter(({ name }) => !this.reportedMissing.has(name));
    const { discarded, lost } = findMissing(unreported, stored, this.periods);
    writes.forEach((write) => this.counted.set(write.name, write));
    [...discarded, ...lost].forEach(({ name }) => this.reportedMissing.add(name));
    const figures = {
      ...measureGaps(earlier, writes),
      acknowledged: writes.length,
      discarded: discarded.length,
      lost: lost.length,
      firstLost: lost[0],
    };
    this.measured.push(figures);
    return figures;
  }

  /** Returns each worker's acknowledged writes, and saves its records, which include the failed attempts, as a log. */
  async readRecords(): Promise<Write[][]> {
    return (await this.readFiles()).map(parseWrites);
  }

  /** How often an API server has refused a writer's token so far. */
  async countRefusals(): Promise<number> {
    return countUnauthorized(
      (await this.cluster.eventually("the writers' records", () => this.readFiles())).join('\n'),
    );
  }

  /** Identifies the writer that runs on each worker, by its pod and the time at which its container started. */
  async listProcesses(): Promise<string[]> {
    await this.waitForWrites();
    return (await this.readRecords()).map((writes) => writes.at(-1)?.name.replace(/-\d+$/, '') ?? '');
  }

  private async readFiles(): Promise<string[]> {
    const { installation } = this.cluster;
    const workers = await reachMachines(installation, 'worker');
    assert.equal(workers.length, WRITERS, `The cluster has ${workers.length} workers.`);
    return Promise.all(
      workers.map(async (worker) => {
        const records = await readFile(worker, RECORDS_FILE);
        writeFileSync(join(installation.dir, 'logs', `writes-${worker.uuid}.log`), records);
        return records;
      }),
    );
  }

  private async waitForWrites(): Promise<Write[]> {
    let before: readonly Write[][] | undefined;
    return this.cluster.eventually(`a pod on each worker to record a write in ${RECORDS_FILE}`, async () => {
      const records = await this.readRecords();
      const first = (before ??= records);
      const idle = records.filter((writes, index) => writes.at(-1)?.name === first[index]?.at(-1)?.name);
      assert.equal(idle.length, 0, `${idle.length} of the pods do not write. See logs/writes-*.log.`);
      return records.flat();
    });
  }

  private async listStored(): Promise<Set<string>> {
    const names = new Set<string>();
    let next = '';
    do {
      const path = `${WRITTEN_OBJECTS}?limit=1000&continue=${encodeURIComponent(next)}`;
      const { status, body } = await this.cluster.kubernetes('GET', path);
      assert.equal(status, 200, `Cannot list the written objects: HTTP ${status}.`);
      const { items, metadata } = body as ObjectList;
      items.forEach((item) => names.add(item.metadata.name));
      next = metadata.continue ?? '';
    } while (next !== '');
    return names;
  }
}
