/**
 * The leader election of simulated controller managers and schedulers, which is all that they do. Unlike in Kubernetes, a
 * standby takes over as soon as the holder has ended, and not 15 seconds later.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { EtcdStore } from '../../etcd/etcd-store';
import { isJsonObject } from '../kube-object';
import { Registry } from '../registry';
import { resourceKind } from '../resource-kinds';

/** Far longer than in Kubernetes, so that idle simulated clusters stay cheap. */
const LEASE_SECONDS = 120;
const RENEW_MS = 40_000;
const RETRY_MS = 200;
/** A new leader renews often, because Quorate waits for that. The interval grows with its term. */
const SHARE_OF_TERM = 0.25;

export interface Candidate {
  readonly store: EtcdStore;
  /** The name of the lease in `kube-system`. */
  readonly lease: string;
  readonly hostname: string;
  /** How long the component fails at first, while its pod seems ready. */
  readonly startMs: number;
  /** Called when it has taken the lease. */
  readonly onLeading: () => void;
}

export class LeaderElections {
  /** The running processes by their identities, each with the signal of its end. */
  private readonly running = new Map<string, AbortSignal>();

  /** Takes and renews the component's lease until the signal is aborted. */
  async run(candidate: Candidate, signal: AbortSignal): Promise<void> {
    const registry = new Registry(candidate.store);
    const identity = `${candidate.hostname}_${randomUUID()}`;
    let leadsSince: number | undefined;
    this.running.set(identity, signal);
    await sleep(candidate.startMs, signal);
    while (!signal.aborted) {
      const holder = await this.tryLease(registry, candidate.lease, identity).catch(() => undefined);
      if (holder === identity) {
        if (leadsSince === undefined) {
          candidate.onLeading();
        }
        leadsSince ??= Date.now();
        await sleep(Math.min(RENEW_MS, RETRY_MS + (Date.now() - leadsSince) * SHARE_OF_TERM), signal);
      } else {
        const holderEnd = this.running.get(holder ?? '');
        await (holderEnd === undefined ? sleep(RETRY_MS, signal) : sleep(RENEW_MS, signal, holderEnd));
      }
    }
    this.running.delete(identity);
  }

  /** Returns the identity of the holder. */
  private async tryLease(registry: Registry, name: string, identity: string): Promise<string> {
    const kind = resourceKind('leases');
    const now = registry.now();
    const renewTime = new Date(now).toISOString().replace('Z', '000Z');
    const spec = { holderIdentity: identity, leaseDurationSeconds: LEASE_SECONDS, renewTime };
    const metadata = { name, namespace: 'kube-system' };
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec };
    if (await registry.createIfAbsent(kind, lease)) {
      return identity;
    }
    let holder = identity;
    await registry.modify(kind, metadata.namespace, name, (current) => {
      const { holderIdentity: other, renewTime: renewed } = isJsonObject(current['spec'])
        ? current['spec']
        : {};
      const isFresh = typeof renewed === 'string' && now - Date.parse(renewed) < LEASE_SECONDS * 1000;
      holder =
        isFresh && typeof other === 'string' && this.running.get(other)?.aborted === false ? other : identity;
      return holder === identity ? { ...current, spec } : current;
    });
    return holder;
  }
}

/** Ends early when a signal is aborted. */
const sleep = (ms: number, ...signals: AbortSignal[]): Promise<void> =>
  delay(ms, undefined, { signal: AbortSignal.any(signals) }).catch(() => undefined);
