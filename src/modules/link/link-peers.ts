/** Keeps the WireGuard device in step with the stored links. Existing tunnels keep working while the database is down. */
import { HANDSHAKE_LIMIT_MS, linkStateOf, type ObservedLink } from '../../domain/link/link-state';
import type { WireGuardDevice } from './link-ports';
import type { LinkRepository, Peer } from './link.repository';

/** UDP counts as blocked after this time. Talos provisions again after 30 seconds without a handshake. */
const UDP_BLOCKED_AFTER_MS = 20_000;

interface Entry {
  peer: Peer;
  /** When the WireGuard device got the peer's current key. */
  readonly addedAt: number;
  /** The last handshake with the current key since this process started. */
  handshakeAt: Date | null;
  /** The peer was loaded at startup and has not provisioned since. */
  isRestored: boolean;
  announced?: ObservedLink;
}

export class LinkPeers {
  private readonly entries = new Map<string, Entry>();
  private readonly relays = new Map<string, string>();
  /** Peers that provisioned while `sync` was reading, so that their stored rows may be stale. */
  private readonly provisioned = new Set<string>();
  private isLoaded = false;

  constructor(
    private readonly links: LinkRepository,
    private readonly device: WireGuardDevice,
    private readonly now: () => Date,
  ) {}

  /** Until the stored links are loaded, a peer that is missing here may still be one. */
  knowsAll(): boolean {
    return this.isLoaded;
  }

  all(): readonly Peer[] {
    return [...this.entries.values()].map(({ peer }) => peer);
  }

  at(address = ''): Peer | undefined {
    return this.entries.get(address)?.peer;
  }

  byRelayAddress(relayAddress: string): Peer | undefined {
    return this.at(this.relays.get(relayAddress));
  }

  stateOf(address: string): ObservedLink {
    const entry = this.entries.get(address);
    if (entry === undefined) {
      return this.isLoaded ? 'Disconnected' : 'Unknown';
    }
    const { peer, handshakeAt: seenAt, isRestored } = entry;
    const mayReconnect = isRestored && seenAt === null && this.ageOf(entry) < HANDSHAKE_LIMIT_MS;
    return mayReconnect ? 'Unknown' : linkStateOf({ identified: peer.identified, seenAt }, this.now());
  }

  /** Whether the tunnel may be up; false only after this process has seen it stay down. */
  mayBeUp(address: string): boolean {
    const entry = this.entries.get(address);
    return (
      entry === undefined ||
      this.ageOf(entry) < HANDSHAKE_LIMIT_MS ||
      this.stateOf(address) !== 'Disconnected'
    );
  }

  /** Whether a machine that provisions again with the same key had time for a handshake, but none arrived. */
  isUdpBlocked(address: string): boolean {
    const entry = this.entries.get(address);
    return (
      entry !== undefined &&
      this.ageOf(entry) >= UDP_BLOCKED_AFTER_MS &&
      this.stateOf(address) === 'Disconnected'
    );
  }

  async put(peer: Peer): Promise<void> {
    const oldKey = this.at(peer.address)?.publicKey ?? peer.publicKey;
    this.remember(peer).isRestored = false;
    this.provisioned.add(peer.address);
    await this.device.setPeers([{ ...peer, endpoint: null }], oldKey === peer.publicKey ? [] : [oldKey]);
  }

  /** Sends the peer's packets to a local relay socket. */
  route(peer: Peer, endpoint: string): Promise<void> {
    return this.device.setPeers([{ ...peer, endpoint }], []);
  }

  /** Syncs the WireGuard device with the stored links. Must not be called concurrently. */
  async sync(): Promise<void> {
    try {
      await this.reload();
    } finally {
      await this.syncDevice();
    }
    const changed = [...this.entries.values()].filter((e) => e.announced !== this.stateOf(e.peer.address));
    changed.forEach((entry) => (entry.announced = this.stateOf(entry.peer.address)));
    await this.links.announce(changed.map(({ peer }) => peer.address));
  }

  /** Forgets all peers, and their sessions with them. Must not be called during a `sync`. */
  async clear(): Promise<void> {
    const keys = this.all().map(({ publicKey }) => publicKey);
    this.isLoaded = false;
    this.entries.clear();
    this.relays.clear();
    await this.device.setPeers([], keys);
  }

  private async reload(): Promise<void> {
    this.provisioned.clear();
    await this.links.prune();
    const stored = new Map((await this.links.listPeers()).map((peer) => [peer.address, peer]));
    for (const address of new Set([...this.entries.keys(), ...stored.keys()])) {
      const peer = this.provisioned.has(address) ? this.at(address) : stored.get(address);
      if (peer === undefined) {
        this.forget(address);
      } else {
        this.remember(peer);
      }
    }
    this.isLoaded = true;
  }

  private async syncDevice(): Promise<void> {
    const unclaimed = new Map((await this.device.listPeers()).map((status) => [status.publicKey, status]));
    const missing: Peer[] = [];
    const seen: Peer[] = [];
    for (const entry of this.entries.values()) {
      const { peer } = entry;
      const status = unclaimed.get(peer.publicKey);
      unclaimed.delete(peer.publicKey);
      if (status?.address !== peer.address) {
        missing.push(peer);
        continue;
      }
      const seenAt = (entry.handshakeAt = status.handshakeAt);
      if (seenAt !== null && seenAt.getTime() !== peer.seenAt?.getTime()) {
        seen.push({ ...peer, seenAt, endpoint: peer.relayAddress === null ? status.endpoint : null });
      }
    }
    await this.device.setPeers(missing, [...unclaimed.keys()]);
    await this.links.recordHandshakes(seen);
  }

  private remember(peer: Peer): Entry {
    const known = this.entries.get(peer.address);
    const entry: Entry =
      known?.peer.publicKey === peer.publicKey
        ? { ...known, peer }
        : { peer, addedAt: this.now().getTime(), handshakeAt: null, isRestored: true };
    this.forget(peer.address);
    this.entries.set(peer.address, entry);
    if (peer.relayAddress !== null) {
      this.relays.set(peer.relayAddress, peer.address);
    }
    return entry;
  }

  private forget(address: string): void {
    this.relays.delete(this.at(address)?.relayAddress ?? '');
    this.entries.delete(address);
  }

  private ageOf({ addedAt }: Entry): number {
    return this.now().getTime() - addedAt;
  }
}
