/** A provider's agent: claims the requests that the server offers, and works on several at once. */
import { setMaxListeners } from 'node:events';
import { status } from '@grpc/grpc-js';
import {
  ProviderServiceService,
  type Capacity,
  type MachineRequest,
  type PendingWork,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { AgentLog } from './agent-log';
import { AgentSession } from './agent-session';
import { BackOff } from './back-off';
import { HeldLease } from './held-lease';
import { HeldState } from './held-state';
import { IdentityStore } from './identity-store';
import type { BaseProvider } from './infra-provider';
import { finishInstallations, supportsRejoin } from './installations';
import { PowerOperations } from './power-operations';
import { isTransient, statusOf, messageOf, type CallLimits } from './provider-connection';
import { reportInventory } from './report-inventory';
import { runWork, toMachine } from './run-work';
import { ServiceAddressSync } from './service-addresses';
import { isAborted, limitTime, pause, unlessAborted } from './wait';
import { toCapacity } from './to-capacity';

const CALL_MS = 10_000;
const POLL_SECONDS = 20;
const INVENTORY_MS = 60_000;
/** The default interval. After three missed heartbeats the provider counts as offline. */
const HEARTBEAT_SECONDS = 10;
const DISK_SWEEP_MS = 10 * 60_000;
const DRAIN_MS = 10_000;
/** The time limit per request, longer than any successful provisioning. */
const WORK_LIMIT_MS = 2 * 3_600_000;
const LIST_LIMIT_MS = 10 * 60_000;
/** How long the removal of install media may delay the next inventory. */
const FINISH_LIMIT_MS = 2 * 60_000;
const CAPACITY_LIMIT_MS = 2 * 60_000;
const ABORT_GRACE_MS = 1_000;
/** How often an agent without the lease on its provider's state asks for it. */
const STANDBY_MS = 2_000;

export interface AgentOptions {
  readonly provider: BaseProvider;
  /** The server's host:port. */
  readonly endpoint: string;
  /** PEM file with the root of the server's certificate. */
  readonly caFile: string;
  readonly joinToken: string;
  readonly name: string;
  readonly softwareVersion: string;
  /** The type of infrastructure, which the provider's page shows. */
  readonly kind?: string;
  readonly stateDir: string;
  readonly maxInFlight?: number;
  readonly log: AgentLog;
  readonly pollSeconds?: number;
  readonly inventoryMs?: number;
  readonly drainMs?: number;
  readonly workLimitMs?: number;
  readonly listLimitMs?: number;
}

export class Agent {
  private readonly session: AgentSession;
  private readonly log: AgentLog;
  /** Aborted to stop claiming work. */
  private readonly stopping = new AbortController();
  /** Aborts work in flight. */
  private readonly ending = new AbortController();
  /** Aborted to give up the provider's state, while the session can still release its lease. */
  private readonly releasing = new AbortController();
  private readonly inFlight = new Map<string, Promise<void>>();
  private readonly maxInFlight: number;
  private readonly power: PowerOperations | undefined;
  private readonly addresses: ServiceAddressSync | undefined;
  private readonly supportsPower: boolean;
  private readonly supportsRejoin: boolean;
  private loops: Promise<unknown>[] = [];
  private stateLoop: Promise<void> | undefined;
  private state: HeldState | undefined;
  private stopped: Promise<void> | undefined;
  private awaitsIsolation: boolean;

  constructor(private readonly options: AgentOptions) {
    this.log = options.log;
    this.maxInFlight = options.maxInFlight ?? 10;
    // Each request in flight listens, so their number is no sign of a leak.
    setMaxListeners(0, this.ending.signal);
    this.session = new AgentSession({
      endpoint: options.endpoint,
      caFile: options.caFile,
      joinToken: options.joinToken,
      agentName: options.name,
      softwareVersion: options.softwareVersion,
      store: new IdentityStore(options.stateDir),
      log: options.log,
      signal: this.ending.signal,
    });
    const { powerControl, serviceAddresses } = options.provider;
    this.addresses =
      serviceAddresses &&
      new ServiceAddressSync(serviceAddresses, {
        session: this.session,
        log: this.log,
        stopping: this.stopping.signal,
        intervalMs: options.inventoryMs ?? INVENTORY_MS,
      });
    this.power =
      powerControl && new PowerOperations(powerControl, this.session, this.log, this.ending.signal);
    this.supportsPower = powerControl !== undefined;
    this.supportsRejoin = supportsRejoin(options.provider);
    this.awaitsIsolation = options.provider.useIsolation !== undefined;
  }

  /** Starts the agent and returns at once, even if the server is unavailable. */
  start(): void {
    const stopping = this.stopping.signal;
    const ending = this.ending.signal;
    if (this.options.provider.useState !== undefined) {
      const limits = { firstMs: 1_000, maxMs: 30_000 };
      this.stateLoop = this.repeat(this.releasing.signal, limits, () => this.holdState());
    }
    this.loops = [
      this.repeat(stopping, { firstMs: 500, maxMs: 5_000 }, () => this.poll()),
      this.repeat(stopping, { firstMs: 2_000, maxMs: 30_000 }, () => this.sendInventory()),
      // These loops keep running during a drain, because the leases need a valid certificate.
      this.repeat(ending, { firstMs: 1_000, maxMs: 5_000 }, () => this.sendHeartbeat()),
      this.session.keepCertificate(),
      this.repeat(stopping, { firstMs: 2_000, maxMs: 30_000 }, () => this.removeExpiredDisks()),
      this.repeat(stopping, { firstMs: 2_000, maxMs: 30_000 }, () => this.sendCapacity()),
    ];
    const { power } = this;
    if (power !== undefined) {
      // A separate poll, so that slow provisioning never delays a power operation.
      const poll = (): Promise<number> => power.poll(this.options.pollSeconds ?? POLL_SECONDS, stopping);
      this.loops.push(this.repeat(stopping, { firstMs: 500, maxMs: 5_000 }, poll));
    }
  }

  /** Stops claiming, and waits briefly for work in flight. The next lease holder adopts the rest. */
  stop(): Promise<void> {
    this.stopped ??= this.drain();
    return this.stopped;
  }

  private async drain(): Promise<void> {
    this.stopping.abort(new Error('the agent is shutting down'));
    await this.settleWithin(this.options.drainMs ?? DRAIN_MS);
    this.releasing.abort(new Error('the agent is shutting down'));
    await this.stateLoop;
    this.ending.abort(new Error('the agent is shutting down'));
    await this.settleWithin(ABORT_GRACE_MS);
    await Promise.all(this.loops);
    await this.addresses?.running;
    await this.session.close();
  }

  private async settleWithin(ms: number): Promise<void> {
    const settled = new AbortController();
    // Stop the poll and inventory loops first, so that pending claims count as work in flight.
    void Promise.all(this.loops.slice(0, 2))
      .then(() => Promise.all([...this.inFlight.values(), ...(this.power?.inFlight ?? [])]))
      .then(() => {
        settled.abort();
      });
    await pause(ms, settled.signal);
  }

  /** Repeats `task` after the delay that it returns, or after a backoff if it fails. Never rejects. */
  private async repeat(
    signal: AbortSignal,
    limits: { firstMs: number; maxMs: number },
    task: () => Promise<number | 'back-off'>,
  ): Promise<void> {
    const backOff = new BackOff(limits);
    while (!signal.aborted) {
      let waitMs: number | 'back-off' = 'back-off';
      try {
        waitMs = await task();
      } catch (error) {
        if (!isAborted(signal) && !isTransient(error)) {
          this.log.error('a call to the server failed', { reason: messageOf(error) });
        }
      }
      if (waitMs === 'back-off') {
        await pause(backOff.nextMs(), signal);
      } else {
        backOff.reset();
        await pause(waitMs, signal);
      }
    }
  }

  /** Lets the provider use its state for as long as the lease lasts. */
  private async holdState(): Promise<number> {
    const state = new HeldState(this.session, this.releasing.signal);
    try {
      await state.take();
      this.log.info("took the lease on the provider's state", { entries: state.entries.size });
      this.state = state;
      await this.options.provider.useState?.(state);
      this.log.info("stopped using the provider's state");
    } catch (error) {
      if (statusOf(error) !== status.FAILED_PRECONDITION) {
        throw error;
      }
      this.log.debug("another agent holds the lease on the provider's state");
    } finally {
      this.state = undefined;
      await state.release();
    }
    return STANDBY_MS;
  }

  private get isStandby(): boolean {
    return this.stateLoop !== undefined && (this.state === undefined || this.state.isExpired);
  }

  private async poll(): Promise<number | 'back-off'> {
    if (this.isStandby || this.awaitsIsolation) {
      return STANDBY_MS / 4;
    }
    const free = this.maxInFlight - this.inFlight.size;
    if (free <= 0) {
      await Promise.race([...this.inFlight.values(), pause(HEARTBEAT_SECONDS * 1000, this.stopping.signal)]);
      return 0;
    }
    const waitSeconds = this.options.pollSeconds ?? POLL_SECONDS;
    const limits = { timeoutMs: waitSeconds * 1000 + CALL_MS, signal: this.stopping.signal };
    const request = {
      waitSeconds,
      maxRequests: free,
      supportsPower: this.supportsPower,
      supportsRejoin: this.supportsRejoin,
      supportsDataDisks: this.options.provider.supportsDataDisks,
    };
    const { work } = await this.session.call(ProviderServiceService.pollMachineRequests, request, limits);
    const fresh = work.filter(({ requestId }) => !this.inFlight.has(requestId)).slice(0, free);
    const claims = await Promise.all(fresh.map((pending) => this.claim(pending)));
    // Pause if every claim was refused, to avoid a busy loop.
    return work.length > 0 && !claims.includes(true) ? 'back-off' : 0;
  }

  private async claim({ requestId }: PendingWork): Promise<boolean> {
    if (this.stopping.signal.aborted || this.isStandby) {
      return false;
    }
    const askedAtMs = performance.now();
    try {
      // A stop does not abort the claim: the server may already have granted the lease.
      const claim = await this.session.call(
        ProviderServiceService.claimMachineRequest,
        {
          requestId,
          supportsPower: this.supportsPower,
          supportsRejoin: this.supportsRejoin,
          supportsDataDisks: this.options.provider.supportsDataDisks,
        },
        this.limits(),
      );
      if (claim.lease === undefined || claim.request === undefined) {
        return false;
      }
      this.begin(new HeldLease(this.session, requestId, claim.lease, askedAtMs), claim.request);
      return true;
    } catch (error) {
      const code = statusOf(error);
      if (code !== status.FAILED_PRECONDITION && code !== status.NOT_FOUND && !isTransient(error)) {
        this.log.warn('a request could not be claimed', { requestId, reason: messageOf(error) });
      }
      return false;
    }
  }

  private begin(lease: HeldLease, request: MachineRequest): void {
    const { requestId, name, attempt } = request;
    const log = this.log.with({ requestId, request: name });
    log.info('claimed', { attempt, action: request.action });
    const { session } = this;
    const { provider, workLimitMs: limitMs = WORK_LIMIT_MS } = this.options;
    const context = { provider, session, lease, log, stop: this.ending.signal, limitMs };
    const running = runWork(context, request).finally(() => this.inFlight.delete(requestId));
    this.inFlight.set(requestId, running);
  }

  private async sendHeartbeat(capacity?: Capacity): Promise<number> {
    const { provider } = this.options;
    const request = {
      softwareVersion: this.options.softwareVersion,
      inFlight: this.inFlight.size,
      supportsPower: this.supportsPower,
      isolatesClusters: provider.isolatesClusters,
      partlyIsolatesClusters: provider.partlyIsolatesClusters,
      supportsDataDisks: provider.supportsDataDisks,
      supportsClosedDomains: provider.supportsClosedDomains,
      lacksInventory: provider.list === undefined,
      supportsServiceAddresses: this.addresses && true,
      problem: [provider.problem, this.addresses?.problem].filter(Boolean).join('; ') || undefined,
      providerType: this.options.kind,
      capacity,
    };
    const answer = await this.session.call(ProviderServiceService.heartbeat, request, this.limits());
    this.session.serverVersion = answer.serverVersion;
    this.addresses?.heard(answer.serviceAddressesRevision);
    const { strictIsolation } = answer;
    provider.useIsolation?.({
      isStrict: strictIsolation !== undefined,
      endpoints: strictIsolation?.endpoints ?? [],
    });
    this.awaitsIsolation = false;
    if (answer.capacityWarning !== undefined) {
      this.log.warn('the server ignored the capacity', { reason: answer.capacityWarning });
    }
    // The owner's choice can change what the provider claims. Offered classes must not wait for the correction.
    if (provider.isolatesClusters !== request.isolatesClusters) {
      return 0;
    }
    const seconds = answer.nextHeartbeatSeconds > 0 ? answer.nextHeartbeatSeconds : HEARTBEAT_SECONDS;
    return seconds * 1000;
  }

  /** A heartbeat of its own carries each measurement, so that a slow one delays no other heartbeat. */
  private async sendCapacity(): Promise<number> {
    const { provider, inventoryMs = INVENTORY_MS } = this.options;
    if (provider.capacity === undefined) {
      return Infinity;
    }
    const { signal, end } = limitTime(CAPACITY_LIMIT_MS, [this.stopping.signal]);
    let capacity: Capacity;
    try {
      capacity = toCapacity(await unlessAborted(provider.capacity(signal), signal));
    } catch (error) {
      if (!this.stopping.signal.aborted) {
        this.log.warn('the provider cannot measure its capacity', { reason: messageOf(error) });
      }
      return inventoryMs;
    } finally {
      end();
    }
    await this.sendHeartbeat(capacity);
    return inventoryMs;
  }

  private async sendInventory(): Promise<number | 'back-off'> {
    const signal = this.stopping.signal;
    const { provider, listLimitMs = LIST_LIMIT_MS } = this.options;
    if (provider.list === undefined) {
      return Infinity;
    }
    const limit = limitTime(listLimitMs, [signal]);
    const listedAtMs = performance.now();
    let machines;
    try {
      machines = await unlessAborted(provider.list(limit.signal), limit.signal);
    } catch (error) {
      if (!signal.aborted) {
        this.log.warn('the provider cannot list its machines', { reason: messageOf(error) });
      }
      return 'back-off';
    } finally {
      limit.end();
    }
    const limits = { timeoutMs: CALL_MS, signal };
    const answer = await reportInventory(this.session, machines.map(toMachine), listedAtMs, limits);
    for (const reason of answer.warnings) {
      this.log.warn('the server ignored the details of a machine', { reason });
    }
    const refs = new Set(answer.installedMachineRefs);
    const installed = machines.filter(({ machineRef }) => refs.has(machineRef));
    const finishing = limitTime(FINISH_LIMIT_MS, [signal]);
    await finishInstallations(provider, installed, this.log, finishing.signal).finally(finishing.end);
    return this.options.inventoryMs ?? INVENTORY_MS;
  }

  private async removeExpiredDisks(): Promise<number> {
    const { signal, end } = limitTime(DISK_SWEEP_MS, [this.stopping.signal]);
    try {
      await unlessAborted(Promise.resolve(this.options.provider.removeExpiredDisks?.(signal)), signal);
    } catch (error) {
      if (!this.stopping.signal.aborted) {
        this.log.warn('cannot remove expired disks', { reason: messageOf(error) });
      }
    } finally {
      end();
    }
    return DISK_SWEEP_MS;
  }

  private limits(): CallLimits {
    return { timeoutMs: CALL_MS, signal: this.ending.signal };
  }
}
