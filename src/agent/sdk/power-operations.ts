/** Takes power operations from the server, runs each once, and reports the resulting state. */
import * as wire from '../../generated/proto/quorate/provider/v1/provider';
import type { AgentLog } from './agent-log';
import type { AgentSession } from './agent-session';
import type { PowerControl, PowerState } from './infra-provider';
import { messageOf } from './provider-connection';
import { limitTime, throwIfAborted, unlessAborted } from './wait';

const CALL_MS = 10_000;
const OPERATION_LIMIT_MS = 60_000;
const MAX_IN_FLIGHT = 20;
const BUSY_RETRY_MS = 100;

const STATES: Readonly<Record<PowerState, wire.PowerState>> = {
  running: wire.PowerState.POWER_STATE_RUNNING,
  stopped: wire.PowerState.POWER_STATE_STOPPED,
  absent: wire.PowerState.POWER_STATE_ABSENT,
  unknown: wire.PowerState.POWER_STATE_UNSPECIFIED,
};

export class PowerOperations {
  readonly inFlight = new Set<Promise<void>>();

  constructor(
    private readonly control: PowerControl,
    private readonly session: Pick<AgentSession, 'call'>,
    private readonly log: AgentLog,
    private readonly ending: AbortSignal,
  ) {}

  /** Returns the delay before the next poll. */
  async poll(waitSeconds: number, signal: AbortSignal): Promise<number> {
    const maxOperations = MAX_IN_FLIGHT - this.inFlight.size;
    if (maxOperations <= 0) {
      return BUSY_RETRY_MS;
    }
    const sent = { monotonic: performance.now(), wall: Date.now() };
    const limits = { timeoutMs: waitSeconds * 1000 + CALL_MS, signal };
    const { operations } = await this.session.call(
      wire.ProviderServiceService.pollPowerOperations,
      { waitSeconds, maxOperations },
      limits,
    );
    for (const operation of operations) {
      // The monotonic clock stands still while the host is suspended.
      const elapsedMs = Math.max(performance.now() - sent.monotonic, Date.now() - sent.wall);
      const running = this.run(operation, elapsedMs).finally(() => this.inFlight.delete(running));
      this.inFlight.add(running);
    }
    return 0;
  }

  /** Runs an operation and never rejects. A lost report is not resent, because the server asks again. */
  private async run(operation: wire.PowerOperation, elapsedMs: number): Promise<void> {
    const { requestId, machineRef, askedAt, action, startWithinMs } = operation;
    const log = this.log.with({ requestId, machineRef, action: wire.powerActionToJSON(action) });
    if (elapsedMs >= startWithinMs) {
      log.warn('dropped an expired power operation');
      return;
    }
    const limit = limitTime(OPERATION_LIMIT_MS, [this.ending]);
    let state: PowerState = 'unknown';
    try {
      state = await unlessAborted(this.perform(operation, limit.signal), limit.signal);
      log.info('power operation done', { state });
    } catch (error) {
      log.warn('power operation failed', { reason: messageOf(error) });
    } finally {
      limit.end();
    }
    const report = { requestId, askedAt, state: STATES[state] };
    await this.session
      .call(wire.ProviderServiceService.reportPowerState, report, { timeoutMs: CALL_MS, signal: this.ending })
      .catch((error: unknown) => log.warn('cannot report the power state', { reason: messageOf(error) }));
  }

  private async perform(
    { requestId, machineRef, action }: wire.PowerOperation,
    signal: AbortSignal,
  ): Promise<PowerState> {
    const machine = { requestId, machineRef };
    throwIfAborted(signal);
    if (action === wire.PowerAction.POWER_ACTION_ON) {
      await this.control.on(machine, signal);
    } else if (action === wire.PowerAction.POWER_ACTION_CYCLE) {
      await this.control.cycle(machine, signal);
    }
    return this.control.state(machine, signal);
  }
}
