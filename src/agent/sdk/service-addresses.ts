/** Keeps a provider's service addresses as the server has assigned them. It acts only when the server has just answered. */
import {
  ProviderServiceService,
  type SyncServiceAddressesResponse,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { AgentLog } from './agent-log';
import type { AgentSession } from './agent-session';
import { ProviderError, type ServiceAddress, type ServiceAddressControl } from './infra-provider';
import { messageOf } from './provider-connection';
import { limitTime, unlessAborted } from './wait';

const CALL_MS = 10_000;
const ROUND_LIMIT_MS = 10 * 60_000;

export interface AddressSyncOptions {
  readonly session: Pick<AgentSession, 'call'>;
  readonly log: AgentLog;
  readonly stopping: AbortSignal;
  /** How often unchanged addresses are applied again. */
  readonly intervalMs: number;
}

export class ServiceAddressSync {
  /** The round in progress. It never rejects. */
  running: Promise<void> | undefined;
  private answer: SyncServiceAddressesResponse | undefined;
  private applied = 0n;
  private reported = '';
  private dueAtMs = 0;
  private failures: string[] = [];

  constructor(
    private readonly control: ServiceAddressControl,
    private readonly options: AddressSyncOptions,
  ) {}

  /** One failure is no problem yet: a machine may have been deleted during the round. */
  get problem(): string | undefined {
    return this.answer?.warning ?? this.failures[1];
  }

  /** Takes the revision from a heartbeat's answer. */
  heard(revision: bigint | undefined): void {
    const isDue = revision !== this.applied || performance.now() >= this.dueAtMs;
    if (revision !== undefined && isDue && !this.options.stopping.aborted) {
      this.running ??= this.run(revision).finally(() => (this.running = undefined));
    }
  }

  private async run(revision: bigint): Promise<void> {
    const { log, stopping, intervalMs } = this.options;
    const { signal, end } = limitTime(ROUND_LIMIT_MS, [stopping]);
    try {
      await unlessAborted(this.round(revision, signal), signal);
      this.failures = [];
    } catch (error) {
      if (!stopping.aborted) {
        log.warn('cannot update the service addresses', { reason: messageOf(error) });
      }
      const reason = error instanceof ProviderError ? error.message : 'see the agent log';
      this.failures = [...this.failures.slice(-1), `cannot update the service addresses: ${reason}`];
    } finally {
      end();
      this.dueAtMs = performance.now() + intervalMs;
    }
  }

  private async round(revision: bigint, signal: AbortSignal): Promise<void> {
    const known = this.answer;
    const answer =
      known?.revision === revision && known.warning === undefined
        ? known
        : await this.exchange(undefined, signal);
    if (answer.assigned !== undefined) {
      await this.control.assign(answer.assigned.items, signal);
    }
    this.applied = answer.revision;
    let held: readonly ServiceAddress[] | undefined;
    try {
      held = await this.control.list(signal);
    } finally {
      // The addresses are in force even if some firewall cannot be read.
      await this.report(held, signal);
    }
  }

  /** An unchanged report is not sent again, so an idle provider costs the server nothing. */
  private async report(held: readonly ServiceAddress[] | undefined, signal: AbortSignal): Promise<void> {
    const distinct = held && new Map(held.map((one) => [`${one.address} ${one.clusterId}`, one]));
    const report = JSON.stringify([String(this.applied), distinct && [...distinct.keys()].sort()]);
    if (report !== this.reported) {
      await this.exchange(distinct && [...distinct.values()], signal);
      this.reported = report;
    }
  }

  private async exchange(
    items: ServiceAddress[] | undefined,
    signal: AbortSignal,
  ): Promise<SyncServiceAddressesResponse> {
    const { first: firstAddress, last: lastAddress } = this.control.range;
    this.answer = await this.options.session.call(
      ProviderServiceService.syncServiceAddresses,
      { firstAddress, lastAddress, revision: this.applied, held: items && { items } },
      { timeoutMs: CALL_MS, signal },
    );
    return this.answer;
  }
}
