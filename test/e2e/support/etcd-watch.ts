/** Watches an installation's etcd processes directly, independently of Quorate: which are voters, and which answer. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);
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
    const urls = await this.clientUrls();
    const alive = (await Promise.all(urls.map(async (url) => ((await isAlive(url)) ? url : [])))).flat();
    const lists = await Promise.all(alive.map((url) => votersOf(url)));
    const at = Date.now();
    // No member reports the list during a leader election, so keep the previous one.
    this.voters = lists.find((list) => list !== undefined) ?? this.voters;
    if (this.voters.length === 0) {
      return undefined;
    }
    const healthy = this.voters.filter((url) => alive.includes(url)).length;
    return { at, voters: this.voters.length, healthy };
  }

  private async clientUrls(): Promise<string[]> {
    const { stdout } = await run('ps', ['-ww', '-axo', 'args'], { maxBuffer: 1 << 24 });
    return stdout
      .split('\n')
      .filter((line) => line.includes(this.dir) && !line.startsWith('/bin/sh'))
      .flatMap((line) => /--listen-client-urls[= ](\S+)/.exec(line)?.[1] ?? []);
  }
}

/** Whether the member runs and has its data. It need not have a leader, because elections take seconds. */
const isAlive = async (url: string): Promise<boolean> =>
  (await call(url, '/v3/kv/range', { key: 'AA==', count_only: true, serializable: true })) !== undefined;

/** The client URLs of the voters, as etcd reports them. */
async function votersOf(url: string): Promise<readonly string[] | undefined> {
  const answer = (await call(url, '/v3/cluster/member/list', {})) as { members?: Member[] } | undefined;
  return answer?.members?.filter((m) => m.isLearner !== true).flatMap((m) => m.clientURLs ?? []);
}

async function call(url: string, path: string, body: object): Promise<unknown> {
  try {
    const answer = await fetch(url + path, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(2_000),
    });
    return answer.ok ? await answer.json() : undefined;
  } catch {
    return undefined;
  }
}
