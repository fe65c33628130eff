import { setTimeout as pause } from 'node:timers/promises';
import type {
  PollPowerOperationsRequest,
  PowerOperation,
  PowerState,
  ReportPowerStateRequest,
} from '../../generated/proto/quorate/provider/v1/provider';

const RECHECK_MS = 50;

export class LocalPowerQueue {
  /** Whether the agent's last heartbeat declared power operations. */
  isSupported = false;
  readonly reports: ReportPowerStateRequest[] = [];
  private readonly waiting: PowerOperation[] = [];
  private lastAskedAt = 0;

  /** Queues a power operation. The returned function gives its reported state, once there is one. */
  ask(
    operation: Pick<PowerOperation, 'requestId' | 'machineRef' | 'action'>,
    startWithinMs = 110_000,
  ): () => PowerState | undefined {
    const at = Math.max(Date.now(), this.lastAskedAt + 1);
    this.lastAskedAt = at;
    this.waiting.push({ ...operation, askedAt: new Date(at), startWithinMs });
    return () =>
      this.reports.find((r) => r.requestId === operation.requestId && r.askedAt?.getTime() === at)?.state;
  }

  async take(
    { waitSeconds, maxOperations }: PollPowerOperationsRequest,
    call: { readonly cancelled: boolean },
  ): Promise<PowerOperation[]> {
    const until = Date.now() + waitSeconds * 1000;
    while (this.waiting.length === 0 && Date.now() < until && !call.cancelled) {
      await pause(RECHECK_MS);
    }
    return call.cancelled ? [] : this.waiting.splice(0, Math.max(1, maxOperations));
  }
}
