import { once } from 'node:events';
import { DomainError } from '../../domain/shared/errors';
import { EtcdSnapshots } from '../../reconcile/ports/etcd-snapshots';
import type { ConfiguredTarget } from '../../reconcile/ports/talos-machines';
import { commandFailure, isServiceError } from './connection/call-failures';
import { ClientIdentities } from './connection/client-identities';
import { TalosConnection } from './connection/talos-connection';
import type { EtcdFacts } from '../../domain/machines/machine-facts';
import { etcdFacts } from './probe/gather-machine-facts';

/** The upload chunk size, far below Talos's message size limit. */
const PART_BYTES = 256 * 1024;
const SILENCE_MS = 60_000;
const STATUS_MS = 15_000;

/** Each transfer has its own connection, because it may outlast a cached one. */
export class GrpcEtcdSnapshots extends EtcdSnapshots {
  private readonly identities: ClientIdentities;

  constructor(now: () => Date) {
    super();
    this.identities = new ClientIdentities(now);
  }

  async status(target: ConfiguredTarget): Promise<EtcdFacts | undefined> {
    const connection = await this.connect(target);
    return etcdFacts(connection, Date.now() + STATUS_MS)
      .then(({ etcd }) => etcd)
      .catch(() => undefined)
      .finally(() => connection.close());
  }

  async *take(target: ConfiguredTarget, signal: AbortSignal): AsyncIterable<Uint8Array> {
    const connection = await this.connect(target);
    const call = connection.machine.etcdSnapshot({});
    const watchdog = new Watchdog(() => call.cancel());
    const cancel = (): void => call.cancel();
    signal.addEventListener('abort', cancel, { once: true });
    try {
      for await (const part of call) {
        // Time spent in the consumer does not count as idle.
        watchdog.end();
        yield (part as { readonly bytes: Uint8Array }).bytes;
        watchdog.pat();
      }
    } catch (error) {
      throw isServiceError(error) ? commandFailure(error) : error;
    } finally {
      watchdog.end();
      signal.removeEventListener('abort', cancel);
      call.cancel();
      connection.close();
    }
  }

  async upload(target: ConfiguredTarget, snapshot: AsyncIterable<Uint8Array>): Promise<void> {
    const connection = await this.connect(target);
    let answer: (error: Error | null) => void = () => undefined;
    const answered = new Promise<Error | null>((resolve) => (answer = resolve));
    const call = connection.machine.etcdRecover((error) => answer(error));
    const watchdog = new Watchdog(() => call.cancel());
    try {
      for await (const chunk of snapshot) {
        for (let at = 0; at < chunk.length; at += PART_BYTES) {
          const bytes = Buffer.from(chunk.subarray(at, at + PART_BYTES));
          if (!call.write({ metadata: undefined, bytes })) {
            const failure = await Promise.race([once(call, 'drain'), answered]);
            if (failure instanceof Error) {
              throw failure;
            }
          }
          watchdog.pat();
        }
      }
      call.end();
      const failure = await answered;
      if (failure !== null) {
        throw commandFailure(failure);
      }
    } catch (error) {
      call.cancel();
      throw error instanceof DomainError ? error : commandFailure(error);
    } finally {
      watchdog.end();
      connection.close();
    }
  }

  private async connect({ talosEndpoint, secrets }: ConfiguredTarget): Promise<TalosConnection> {
    return TalosConnection.authenticated(talosEndpoint, await this.identities.talosAdmin(secrets));
  }
}

class Watchdog {
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly bark: () => void) {
    this.pat();
  }

  pat(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(this.bark, SILENCE_MS);
  }

  end(): void {
    clearTimeout(this.timer);
  }
}
