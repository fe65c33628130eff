import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import {
  EtcdMembershipError,
  peerUrl,
  removeEarlierLife,
  type EtcdEngine,
  type EtcdMemberInfo,
  type EtcdMemberStatus,
  type EtcdSeat,
  type RunningEtcdMember,
  type EtcdAlarmInfo,
} from './etcd-engine';
import type { SupervisedProcess } from '../../platform/supervised-process';
import { clientSocket } from './client-socket';
import { startEtcd } from './etcd-process';
import { EtcdUnavailableError, type EtcdStore } from './etcd-store';
import { bigintOf, GatewayClient, textOf, type Json } from './gateway-client';
import { GatewayStore } from './gateway-store';
import { startPeerProxy } from './peer-proxy';
import type { SitePartition } from '../site-partition';
import { replaceData } from './replace-data';
import { restoreSnapshot } from './restore-snapshot';

const START_DEADLINE_MS = 30_000;
const DEFRAGMENT_MS = 5 * 60_000;
const POLL_MS = 100;

const askVersion = (binary: string): string => spawnSync(binary, ['--version'], { encoding: 'utf8' }).stdout;

/** The etcd binary to use: ETCD_BIN, or `etcd` on the PATH. */
export function findEtcd(binary: string | undefined): string | undefined {
  const candidate = binary ?? 'etcd';
  return isSupportedEtcd(askVersion(candidate)) ? candidate : undefined;
}

/** Checks the output of `etcd --version` for 3.4 or newer, which learners need. */
export function isSupportedEtcd(output: string): boolean {
  const version = /etcd Version: (\d+)\.(\d+)/.exec(output);
  return version !== null && (Number(version[1]) > 3 || Number(version[2]) >= 4);
}

export const hasEtcdData = (seat: EtcdSeat): boolean => existsSync(path.join(seat.dataDir, 'member'));

/** The size of a member's database and log, with a snapshot that it is receiving. */
const storedBytes = ({ dataDir }: EtcdSeat): number =>
  ['snap', 'wal']
    .map((name) => path.join(dataDir, 'member', name))
    .flatMap((dir) => (existsSync(dir) ? readdirSync(dir).map((file) => path.join(dir, file)) : []))
    .reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0);

export class RealEtcd implements EtcdEngine {
  readonly kind = 'real';
  readonly version: string | undefined;
  private readonly members = new Set<RealMember>();
  private readonly sites = new Map<bigint, string | undefined>();

  /** With a partition, the members' peer traffic passes through this process. */
  constructor(
    private readonly binary: string,
    private readonly partition?: SitePartition,
  ) {
    this.version = /etcd Version: (\S+)/.exec(askVersion(binary))?.[1];
  }

  hasData(seat: EtcdSeat): boolean {
    return hasEtcdData(seat);
  }

  async bootstrap(seat: EtcdSeat): Promise<RunningEtcdMember> {
    return this.run(seat, `${seat.name}=${peerUrl(seat)}`, false);
  }

  async join(seat: EtcdSeat, via: RunningEtcdMember): Promise<RunningEtcdMember> {
    await removeEarlierLife(seat, via);
    await via.addLearner(peerUrl(seat));
    const names = (await via.listMembers())
      .flatMap((member) => member.peerUrls.map((url) => [member.name || seat.name, url] as const))
      .map(([name, url]) => `${name}=${url}`);
    return this.run(seat, names.join(','), true);
  }

  async restart(seat: EtcdSeat): Promise<RunningEtcdMember> {
    return this.run(seat, undefined, true);
  }

  /** Restores with etcd's own tool if available, and otherwise replaces the data of a new member. */
  async recover(seat: EtcdSeat, snapshotFile: string): Promise<RunningEtcdMember> {
    if (restoreSnapshot(this.binary, seat, snapshotFile)) {
      return this.restart(seat);
    }
    const fresh = await this.bootstrap(seat);
    await fresh.stop('graceful');
    await replaceData(seat.dataDir, snapshotFile);
    return this.restart(seat);
  }

  async close(): Promise<void> {
    await Promise.all([...this.members].map((member) => member.stop('graceful')));
  }

  private async run(
    seat: EtcdSeat,
    initialCluster: string | undefined,
    joins: boolean,
  ): Promise<RunningEtcdMember> {
    mkdirSync(path.dirname(seat.dataDir), { recursive: true, mode: 0o700 });
    const { partition, sites } = this;
    const proxy =
      partition &&
      (await startPeerProxy(
        seat.peerPort,
        partition,
        (id) => sites.has(id) && partition.separates(seat.site, sites.get(id)),
      ));
    const process = startEtcd(this.binary, { ...seat, listenPort: proxy?.listenPort }, initialCluster, joins);
    const member = new RealMember(process, seat);
    this.members.add(member);
    void member.ended.then(() => {
      this.members.delete(member);
      proxy?.close();
    });
    await member.identify();
    sites.set(member.memberId, seat.site);
    return member;
  }
}

class RealMember implements RunningEtcdMember {
  readonly kind = 'real';
  memberId = 0n;
  etcdClusterId = '';
  readonly store: EtcdStore;
  readonly ended: Promise<'stopped' | 'removed' | 'crashed'>;
  private readonly client: GatewayClient;
  private ordered = false;

  constructor(
    private readonly process: SupervisedProcess,
    private readonly seat: EtcdSeat,
  ) {
    this.client = new GatewayClient(clientSocket(seat.clientPort));
    this.store = new GatewayStore(this.client, () => process.running);
    this.ended = process.exited.then(() => {
      this.client.close();
      return this.ordered ? 'stopped' : 'crashed';
    });
  }

  /** Waits until the process responds, and reads its member ID. A new member first copies all data, however long that takes. */
  async identify(): Promise<void> {
    let largest = 0;
    for (let end = Date.now() + START_DEADLINE_MS; Date.now() < end;) {
      const bytes = storedBytes(this.seat);
      if (bytes > largest) {
        largest = bytes;
        end = Date.now() + START_DEADLINE_MS;
      }
      if (!this.process.running) {
        throw new EtcdMembershipError('removed', 'etcd exited at startup; see its log');
      }
      try {
        const { header } = await this.client.call('/v3/maintenance/status', {}, 2_000);
        this.memberId = BigInt(String((header as Json).member_id));
        this.etcdClusterId = BigInt(String((header as Json).cluster_id)).toString(16);
        return;
      } catch {
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      }
    }
    await this.stop('kill');
    throw new EtcdUnavailableError('etcd did not respond after startup');
  }

  async listMembers(): Promise<EtcdMemberInfo[]> {
    // Do a quorum read first, because etcd 3.4 lists members from memory even without a leader.
    await this.client.call('/v3/kv/range', { key: 'AA==', count_only: true });
    const answer = await this.client.call('/v3/cluster/member/list', {});
    return ((answer.members ?? []) as Json[]).map((member) => ({
      id: BigInt(String(member.ID)),
      name: textOf(member.name),
      peerUrls: (member.peerURLs ?? []) as string[],
      clientUrls: (member.clientURLs ?? []) as string[],
      isLearner: member.isLearner === true,
    }));
  }

  async status(): Promise<EtcdMemberStatus> {
    const answer = await this.client.call('/v3/maintenance/status', {});
    return {
      version: textOf(answer.version),
      dbSize: bigintOf(answer.dbSize),
      dbSizeInUse: bigintOf(answer.dbSizeInUse),
      leader: bigintOf(answer.leader),
      raftIndex: bigintOf(answer.raftIndex),
      raftTerm: bigintOf(answer.raftTerm),
      isLearner: answer.isLearner === true,
      memberId: this.memberId,
      errors: (answer.errors ?? []) as string[],
    };
  }

  async addLearner(url: string): Promise<bigint> {
    const answer = await this.change('add', { peerURLs: [url], isLearner: true });
    return BigInt(String((answer.member as Json).ID));
  }

  async promote(id: bigint): Promise<void> {
    await this.change('promote', { ID: id.toString() });
  }

  async remove(id: bigint): Promise<void> {
    await this.change('remove', { ID: id.toString() });
  }

  /** Only the leader accepts a leadership transfer. */
  async moveLeader(to: bigint): Promise<void> {
    await this.client.call('/v3/maintenance/transfer-leadership', { targetID: to.toString() });
  }

  async listAlarms(): Promise<EtcdAlarmInfo[]> {
    const { alarms = [] } = await this.client.call('/v3/maintenance/alarm', { action: 'GET' });
    return (alarms as Json[]).map(({ memberID, alarm }) => ({
      memberId: bigintOf(memberID),
      alarm: alarm as EtcdAlarmInfo['alarm'],
    }));
  }

  async disarm({ memberId, alarm }: EtcdAlarmInfo): Promise<void> {
    await this.client.call('/v3/maintenance/alarm', {
      action: 'DEACTIVATE',
      memberID: memberId.toString(),
      alarm,
    });
  }

  async defragment(): Promise<void> {
    await this.client.call('/v3/maintenance/defragment', {}, DEFRAGMENT_MS);
  }

  async *snapshot(): AsyncIterable<Buffer> {
    for await (const { result } of this.client.messages('/v3/maintenance/snapshot', {})) {
      yield Buffer.from(textOf((result as Json | undefined)?.blob), 'base64');
    }
  }

  async stop(how: 'graceful' | 'kill'): Promise<void> {
    this.ordered = true;
    await this.process.stop(how);
  }

  private async change(what: 'add' | 'promote' | 'remove', body: Json): Promise<Json> {
    try {
      return await this.client.call(`/v3/cluster/member/${what}`, body);
    } catch (error) {
      if (error instanceof EtcdUnavailableError) {
        throw new EtcdMembershipError('unavailable', error.message);
      }
      throw error;
    }
  }
}
