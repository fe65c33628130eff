/** Follows how many of a cluster's API servers are up, by asking each one directly. */
import type { IncomingMessage } from 'node:http';
import { Agent, get } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { Installation } from './installation';

const POLL_MS = 100;

/**
 * A server is down from when it shuts down or refuses a connection until `/readyz` passes again. A slow answer changes
 * nothing, so load on the test machine does not count as an outage.
 */
export class ApiServerWatch {
  readonly up = new Set<string>();
  /** One entry each time a server went down. */
  readonly outages: { at: Date; hostname: string; stillUp: number }[] = [];
  private readonly followed = new Map<string, Promise<void>>();
  private readonly agent: Agent;
  private readonly done: Promise<void>;
  private stopped = false;

  constructor(installation: Installation, credentials: Agent['options']) {
    this.agent = new Agent({ ...credentials, keepAlive: true });
    this.done = this.discover(installation);
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.done;
    await Promise.all(this.followed.values());
    this.agent.destroy();
  }

  private async discover(installation: Installation): Promise<void> {
    while (!this.stopped) {
      await pause(5 * POLL_MS);
      const machines = await installation.cloudMachines('platform').catch(() => []);
      for (const { hostname, state, kubernetesEndpoint } of machines) {
        if (state === 'configured' && !this.followed.has(hostname)) {
          this.followed.set(hostname, this.follow(hostname, kubernetesEndpoint));
        }
      }
    }
  }

  private async follow(hostname: string, endpoint: string): Promise<void> {
    while (!this.stopped) {
      await pause(POLL_MS);
      const answer = await new Promise<IncomingMessage>((resolve, reject) => {
        get(
          `https://${endpoint}/readyz`,
          { agent: this.agent, signal: AbortSignal.timeout(5_000) },
          resolve,
        ).on('error', reject);
      })
        .then(text)
        .catch(String);
      if (answer === 'ok') {
        this.up.add(hostname);
      } else if (/ECONNREFUSED|\[-\](shutdown|poststarthook)/.test(answer) && this.up.delete(hostname)) {
        this.outages.push({ at: new Date(), hostname, stillUp: this.up.size });
      }
    }
  }
}
