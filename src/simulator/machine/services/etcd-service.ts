/** The etcd service of a control plane: waits for a bootstrap or for a cluster to join, then runs its member. */
import { createWriteStream, existsSync, mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { status } from '@grpc/grpc-js';
import type { NodeConfig } from '../../config/node-config';
import { EtcdMembershipError, type EtcdSeat, type RunningEtcdMember } from '../../etcd/etcd-engine';
import { checkSnapshotHash } from './check-snapshot-hash';
import { clusterTopic, type MachineEnvironment, type Machine } from '../machine-environment';
import { pause } from '../notifier';
import { failedPrecondition, TalosError, unavailable } from '../api/talos-error';
import type { EtcdState } from './machine-services';
import { openEtcdTlsPort } from './etcd-tls-port';

const PROMOTE_RETRY_MS = 500;
const LEAVE_RETRY_MS = 1_000;
const LEAVE_DEADLINE_MS = 30_000;
const MAX_CRASHES = 3;

export class EtcdService {
  state: EtcdState = 'Waiting';
  member: RunningEtcdMember | undefined;
  private bootstrapCalls = 0;
  private recovers = false;
  private crashes = 0;

  constructor(
    private readonly world: MachineEnvironment,
    private readonly machine: Machine,
    private readonly config: NodeConfig,
    readonly seat: EtcdSeat,
  ) {}

  private get snapshotFile(): string {
    return `${this.seat.dataDir}.snapshot`;
  }

  /** Starts etcd, and resolves when this machine's member is a voter. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.world.engine.kind === 'real') {
      await openEtcdTlsPort(this.machine, this.config, signal);
    }
    this.state = 'Preparing';
    this.world.notifier.notify(clusterTopic(this.config));
    const member = await this.obtainMember(signal);
    if (signal.aborted) {
      await member.stop('graceful');
      return;
    }
    this.adopt(member, signal);
    await this.becomeVoter(member, signal);
    this.world.notifier.notify(clusterTopic(this.config));
  }

  bootstrap(): void {
    if (this.world.engine.hasData(this.seat) || this.member !== undefined) {
      throw new TalosError(status.ALREADY_EXISTS, 'etcd data directory is not empty');
    }
    if (this.state !== 'Preparing') {
      throw failedPrecondition('bootstrap is not available yet');
    }
    this.bootstrapCalls += 1;
    this.world.notifier.notify(clusterTopic(this.config));
  }

  /** Stores the snapshot until bootstrap, replacing any earlier one. */
  async upload(parts: AsyncIterable<{ readonly bytes: Buffer }>): Promise<void> {
    if (this.state !== 'Preparing') {
      throw failedPrecondition('etcd service is not ready for recovery yet');
    }
    mkdirSync(path.dirname(this.snapshotFile), { recursive: true, mode: 0o700 });
    await pipeline(
      parts,
      async function* (source: AsyncIterable<{ readonly bytes: Buffer }>) {
        for await (const { bytes } of source) {
          yield bytes;
        }
      },
      createWriteStream(this.snapshotFile, { mode: 0o600 }),
    );
  }

  /** Like etcd, refuses a snapshot with a missing or wrong hash. */
  async recover(skipHashCheck: boolean): Promise<void> {
    if (!existsSync(this.snapshotFile)) {
      throw failedPrecondition('no snapshot was uploaded');
    }
    if (!skipHashCheck) {
      await checkSnapshotHash(this.snapshotFile);
    }
    this.recovers = true;
    this.bootstrap();
  }

  requireMember(): RunningEtcdMember {
    if (this.member === undefined) {
      throw unavailable('etcd is not running: connection error: connect: connection refused');
    }
    return this.member;
  }

  /** Leaves the etcd cluster and deletes the data. The service would join again at the next boot. */
  async leave(): Promise<void> {
    const member = this.requireMember();
    await this.removeItself(member);
    this.member = undefined;
    await member.stop('graceful');
    this.state = 'Finished';
    rmSync(this.seat.dataDir, { recursive: true, force: true });
    this.world.notifier.notify(clusterTopic(this.config));
  }

  async stop(how: 'graceful' | 'kill'): Promise<void> {
    const { member } = this;
    this.member = undefined;
    this.state = 'Waiting';
    await member?.stop(how);
  }

  /** etcd requires all members to have been connected for a while, so Talos retries for minutes too. */
  private async removeItself(member: RunningEtcdMember): Promise<void> {
    for (const end = Date.now() + LEAVE_DEADLINE_MS; ;) {
      try {
        await member.remove(member.memberId);
        return;
      } catch (error) {
        // A member that has removed itself stops, possibly before it responds.
        const refusal = error instanceof EtcdMembershipError ? error : undefined;
        if (refusal?.problem === 'unavailable' && refusal.message.endsWith('server stopped')) {
          return;
        }
        const retry = refusal?.problem === 'unhealthy';
        if (!retry || this.world.engine.kind === 'modelled' || Date.now() > end) {
          throw error;
        }
      }
      await new Promise((resolve) => setTimeout(resolve, LEAVE_RETRY_MS));
    }
  }

  private async obtainMember(signal: AbortSignal): Promise<RunningEtcdMember> {
    const { engine, notifier } = this.world;
    if (engine.hasData(this.seat)) {
      return this.guard(engine.restart(this.seat));
    }
    for (;;) {
      signal.throwIfAborted();
      const seen = notifier.version(clusterTopic(this.config));
      if (this.bootstrapCalls > 0) {
        await this.awaitUninterruptedStart(signal);
        return this.guard(
          this.recovers ? engine.recover(this.seat, this.snapshotFile) : engine.bootstrap(this.seat),
        );
      }
      const joined = await this.tryJoin(signal);
      if (joined !== undefined) {
        return joined;
      }
      await notifier.wait(clusterTopic(this.config), seen, signal);
    }
  }

  /** Until etcd has written data, Talos answers each further Bootstrap call by restarting the service. */
  private async awaitUninterruptedStart(signal: AbortSignal): Promise<void> {
    for (let calls = 0; calls !== this.bootstrapCalls;) {
      calls = this.bootstrapCalls;
      await pause(this.world.latencyMs, signal);
    }
  }

  /** etcd allows one learner at a time, so others wait until it is promoted. */
  private async tryJoin(signal: AbortSignal): Promise<RunningEtcdMember | undefined> {
    for (const peer of this.world.controlPlanes(this.machine.config ?? this.config, this.machine)) {
      const via = peer.etcd?.member;
      if (via === undefined || peer.etcd?.state !== 'Running') {
        continue;
      }
      await pause(this.world.latencyMs, signal);
      if (this.bootstrapCalls > 0) {
        return undefined;
      }
      try {
        return await this.world.engine.join(this.seat, via);
      } catch (error) {
        this.world.log(this.machine.record.ref, `etcd: failed to join: ${(error as Error).message}`);
      }
    }
    return undefined;
  }

  private async guard(start: Promise<RunningEtcdMember>): Promise<RunningEtcdMember> {
    try {
      return await start;
    } catch (error) {
      this.state = 'Failed';
      this.world.log(this.machine.record.ref, `etcd: ${(error as Error).message}`);
      throw error;
    }
  }

  private adopt(member: RunningEtcdMember, signal: AbortSignal): void {
    this.member = member;
    this.state = 'Running';
    void member.ended
      .then(async (why) => {
        if (this.member !== member || signal.aborted) {
          return;
        }
        this.member = undefined;
        this.state = 'Failed';
        this.world.log(this.machine.record.ref, `etcd: service stopped (${why})`);
        this.machine.etcdLost();
        this.crashes += 1;
        // A removed member cannot return; real Talos retries without success.
        if (why === 'removed' || this.crashes > MAX_CRASHES) {
          return;
        }
        await pause(1_000, signal);
        this.adopt(await this.guard(this.world.engine.restart(this.seat)), signal);
        this.machine.etcdFound();
      })
      .catch(() => undefined);
  }

  private async becomeVoter(member: RunningEtcdMember, signal: AbortSignal): Promise<void> {
    const from = Date.now() + this.world.promotionDelayMs;
    // A status call that times out on a busy host must not end the boot.
    while (await this.isLearner(member).catch(() => this.member === member)) {
      try {
        const promoter = this.promoter(member);
        if (promoter !== undefined && Date.now() >= from) {
          await promoter.promote(member.memberId);
          continue;
        }
      } catch (error) {
        const { problem } = error instanceof EtcdMembershipError ? error : { problem: 'unavailable' };
        if (problem === 'not-found' || problem === 'removed') {
          throw error;
        }
      }
      await pause(PROMOTE_RETRY_MS, signal);
    }
    signal.throwIfAborted();
  }

  private async isLearner(member: RunningEtcdMember): Promise<boolean> {
    return (await member.status()).isLearner;
  }

  /** A learner cannot promote itself: another member does it. */
  private promoter(own: RunningEtcdMember): RunningEtcdMember | undefined {
    return this.world
      .controlPlanes(this.machine.config ?? this.config, this.machine)
      .map((peer) => peer.etcd?.member)
      .find((member) => member !== undefined && member !== own && member.etcdClusterId === own.etcdClusterId);
  }
}
