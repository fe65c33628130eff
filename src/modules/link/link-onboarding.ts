/** Gives connected machines their identity token, reads the hardware of free ones, and wipes removed ones. */
import { backoffMs } from '../../domain/shared/backoff';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import type { LinkKeys } from './link-keys';
import type { LinkPeers } from './link-peers';
import type { MaintenanceMachines } from './link-ports';
import type { Peer } from './link.repository';
import { wipeRemoved, type WipeParts } from './wipe-removed';

const CALLS_PER_TENANT = 8;
const MAX_BACKOFF_MS = 60_000;
/** Talos opens its API in the tunnel some time after the handshake, so the failures of about a minute are not reported. */
const QUIET_FAILURES = 6;

interface Attempts {
  count: number;
  /** Consecutive failures. */
  failures: number;
  nextAt: number;
}

export class LinkOnboarding {
  /** Attempts are keyed by WireGuard public key, so that a reboot resets the backoff. */
  private attempts = new Map<string, Attempts>();
  private readonly calls = new KeyedSemaphore(CALLS_PER_TENANT);

  constructor(
    private readonly parts: WipeParts & {
      readonly keys: LinkKeys;
      readonly peers: LinkPeers;
      readonly machines: MaintenanceMachines;
      readonly onFailure: (peer: Peer, error: unknown) => void;
    },
  ) {}

  /** Starts the calls that are due. Never rejects, and may be called again before it resolves. */
  async run(): Promise<void> {
    const { peers } = this.parts;
    const pending = peers
      .all()
      .filter(
        ({ address, needsInspection, removal }) =>
          peers.stateOf(address) === 'Joining' ||
          ((needsInspection || removal !== null) && peers.stateOf(address) === 'Connected'),
      )
      .map((peer) => ({
        peer,
        attempts: this.attempts.get(peer.publicKey) ?? { count: 0, failures: 0, nextAt: 0 },
      }));
    this.attempts = new Map(pending.map(({ peer, attempts }) => [peer.publicKey, attempts]));
    await Promise.all(pending.map(({ peer, attempts }) => this.attempt(peer, attempts)));
  }

  private async attempt(peer: Peer, attempts: Attempts): Promise<void> {
    const { keys, links, machines, onFailure } = this.parts;
    const release = performance.now() < attempts.nextAt ? undefined : this.calls.take(peer.tenantId);
    if (release === undefined) {
      return;
    }
    attempts.nextAt = Infinity;
    try {
      if (peer.removal !== null) {
        await wipeRemoved(this.parts, peer, peer.removal);
      }
      if (!peer.identified) {
        await machines.writeIdentity(peer.address, keys.token('identity', peer.id));
      }
      if (peer.needsInspection) {
        await links.recordInspection(peer.address, await machines.inspect(peer.address));
        await links.announce([peer.address]);
      }
      attempts.failures = 0;
    } catch (error) {
      attempts.failures += 1;
      if (attempts.failures > QUIET_FAILURES) {
        onFailure(peer, error);
      }
    } finally {
      attempts.nextAt = performance.now() + backoffMs(attempts.count++, 1_000, MAX_BACKOFF_MS);
      release();
    }
  }
}
