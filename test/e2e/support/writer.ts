import { setTimeout as pause } from 'node:timers/promises';
import type { KubeconfigClient } from '../../support/kubeconfig-client';

export const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

/** Writes one key after another until it is stopped. */
export class Writer {
  readonly acknowledged = new Set<string>();
  private stopped = false;
  private readonly done: Promise<void>;

  constructor(
    private readonly client: KubeconfigClient,
    private readonly pauseMs = 20,
  ) {
    this.done = this.write();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.done;
  }

  private async write(): Promise<void> {
    for (let n = 0; !this.stopped; n += 1) {
      const name = `key-${n}`;
      const answer = await this.client.call('POST', CONFIG_MAPS, {
        metadata: { name },
        data: { n: String(n) },
      });
      if (answer?.status === 201) {
        this.acknowledged.add(name);
      }
      await pause(this.pauseMs);
    }
  }
}
