/** Watches an installation's etcd processes directly, independently of Quorate: which are voters, and which answer. */
import type { Json } from '../../../src/simulator/etcd/gateway-client';
import { callEtcd, etcdProcesses, type EtcdProcess } from './etcd-processes';

const EVERY_MS = 200;

export interface EtcdSample {
  readonly at: number;
  readonly voters: number;
  /** Voters that run and answer. */
  readonly healthy: number;
}

interface Member {
  readonly isLearner?: boolean;
  readonly clientURLs?: readonly string[];
}

export class EtcdWatch {
  readonly samples: EtcdSample[] = [];
  private voters: readonly string[] = [];
  private stopped = false;
  private readonly done: Promise<void>;

  /** @param dir the simulator's directory: etcd processes with data below it are ours. */
  constructor(private readonly dir: string) {
    this.done = this.poll();
  }

  /** Every voter has answered after that moment. */
  isWholeSince(ms: number): boolean {
    const last = this.samples.at(-1);
    return last !== undefined && last.at - EVERY_MS * 5 > ms && last.healthy === last.voters;
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.done;
  }

  private async poll(): Promise<void> {
    while (!this.stopped) {
      const sample = await this.sample();
      if (sample !== undefined) {
        this.samples.push(sample);
      }
      await new Promise((wake) => setTimeout(wake, EVERY_MS));
    }
  }

  private async sample(): Promise<EtcdSample | undefined> {
    const members = await etcdProcesses(this.dir);
    const alive = (await Promise.all(members.map(async (one) => ((await isAlive(one)) ? one : [])))).flat();
    const lists = await Promise.all(alive.map(votersOf));
    const at = Date.now();
    // No member reports the list during a leader election, so keep the previous one.
    this.voters = lists.find((list) => list !== undefined) ?? this.voters;
    if (this.voters.length === 0) {
      return undefined;
    }
    const healthy = this.voters.filter((url) => alive.some((one) => one.url === url)).length;
    return { at, voters: this.voters.length, healthy };
  }
}

/** Whether the member runs and has its data. It need not have a leader, because elections take seconds. */
const isAlive = async (member: EtcdProcess): Promise<boolean> =>
  (await call(member, '/v3/kv/range', { key: 'AA==', count_only: true, serializable: true })) !== undefined;

/** The client URLs of the voters, as etcd reports them. */
async function votersOf(member: EtcdProcess): Promise<readonly string[] | undefined> {
  const answer = (await call(member, '/v3/cluster/member/list', {})) as { members?: Member[] } | undefined;
  return answer?.members?.filter((m) => m.isLearner !== true).flatMap((m) => m.clientURLs ?? []);
}

const call = (member: EtcdProcess, path: string, body: Json): Promise<unknown> =>
  callEtcd(member, path, body, 2_000).catch(() => undefined);
