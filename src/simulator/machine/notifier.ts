/** Notifies waiters of changes in a cluster, so that they need not poll. */
import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

/** Fallback poll, for unannounced changes from another process or real etcd. */
const FALLBACK_MS = 5_000;

export class Notifier {
  private readonly emitter = new EventEmitter().setMaxListeners(0);
  private readonly versions = new Map<string, number>();

  notify(topic: string): void {
    this.versions.set(topic, this.version(topic) + 1);
    this.emitter.emit(topic);
  }

  /** Read before checking a condition, so that later changes end the wait at once. */
  version(topic: string): number {
    return this.versions.get(topic) ?? 0;
  }

  async wait(topic: string, since: number, signal: AbortSignal): Promise<void> {
    if (this.version(topic) !== since || signal.aborted) {
      return;
    }
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), FALLBACK_MS).unref();
    await once(this.emitter, topic, { signal: AbortSignal.any([signal, late.signal]) }).catch(
      () => undefined,
    );
    clearTimeout(timer);
  }
}

/** Sets no timer for a delay of 0, and rejects with the signal's own reason. */
export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  if (ms > 0) {
    await sleep(ms, undefined, { signal }).catch(() => signal.throwIfAborted());
  }
}
