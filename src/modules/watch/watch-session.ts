/** One watch from its first frame to its end. It polls the feed when signalled, so a slow reader delays only itself. */
import type { Principal, TenantRef } from '../../domain/access/principal';
import { requireSameToken } from '../../domain/access/change-role';
import { decideAccess } from '../../domain/access/decide-access';
import { DomainError } from '../../domain/shared/errors';
import type { DerivedKeys } from '../../platform/http/derived-keys';
import { toProblem } from '../../platform/http/problem';
import type { Authenticator } from '../access/authenticator';
import type { Credential } from '../access/credential';
import type { Viewer } from '../clusters/evaluate-cluster-actions';
import type { TenantTx, TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { ChangeFeed, PublishedChange } from './change-feed';
import { writeResumeToken } from './resume-token';
import type { StaleVerdicts } from './stale-verdicts';
import type { Frame } from './watch.schemas';
import { ACCESS_OF_KIND, type WatchedKind, type WatchedObjects } from './watched-kinds';
import type { SharedReads } from '../../platform/batching';
import { currentReach } from '../../database/cluster-reach';

export interface WatchParts {
  readonly work: TenantUnitOfWork;
  readonly feed: ChangeFeed;
  readonly objects: WatchedObjects;
  readonly staleVerdicts: StaleVerdicts;
  readonly authenticator: Authenticator;
  readonly keys: DerivedKeys;
  /** Batch reads, shared by all watches of the process. */
  readonly batches: SharedReads<Batch>;
}

export interface WatchRequest {
  readonly principal: Principal;
  readonly tenant: TenantRef;
  /** Checked before each batch, so that a revocation or sign-out ends the watch. */
  readonly credential: Credential | undefined;
  readonly kinds: readonly WatchedKind[];
  /** Without `resume`, whether to start with all objects or with the next change. */
  readonly begin: 'all' | 'now';
  /** Without `resume`: also replay this many seconds of changes. */
  readonly sinceSeconds: number;
  readonly resume: bigint | undefined;
  readonly requestId: string;
}

/** The destination of watch frames. `write` resolves when the buffer has room. */
export interface FrameSink {
  write(text: string | Buffer): Promise<void>;
  readonly isClosed: boolean;
  /** Resolves at the next signal, when the sink closes, or after `ms`. Returns true on timeout. */
  pause(ms: number): Promise<boolean>;
}

const BATCH = 100;
const HEARTBEAT_MS = 15_000;
const TYPES = { created: 'ADDED', updated: 'MODIFIED', deleted: 'DELETED' } as const;

export interface Batch {
  /** Frames are encoded once for all watches that share the batch. */
  readonly frames: Buffer;
  readonly reached: bigint;
  readonly isFull: boolean;
}

export class WatchSession {
  /** The latest authentication result, which decides what is shown. */
  private principal: Principal;
  /** The clusters that this watch has sent with a stale verdict. */
  private stale: ReadonlySet<string> = new Set();

  constructor(
    private readonly parts: WatchParts,
    private readonly request: WatchRequest,
    private readonly sink: FrameSink,
  ) {
    this.principal = request.principal;
  }

  private get viewer(): Viewer {
    return { principal: this.principal, tenant: this.request.tenant };
  }

  async run(endAt: number): Promise<void> {
    try {
      let seq = this.request.resume ?? (await this.begin());
      let silent = false;
      while (!this.sink.isClosed && Date.now() < endAt) {
        await this.authorise();
        const batch = await this.parts.batches.run(this.batchKey(seq), () => this.read(seq));
        if (batch.frames.length > 0) {
          await this.sink.write(batch.frames);
        } else if (silent) {
          await this.sink.write(': heartbeat\n\n');
        }
        await this.sendStaleChanges();
        // A bookmark keeps an idle watch resumable while other tenants' changes advance the retained range.
        if (silent && batch.reached > seq) {
          await this.send({ type: 'BOOKMARK' }, batch.reached);
        }
        seq = batch.reached;
        silent = batch.isFull
          ? false
          : await this.sink.pause(Math.min(HEARTBEAT_MS, Math.max(1, endAt - Date.now())));
      }
    } catch (error) {
      await this.send({ type: 'ERROR', object: toProblem(error, this.request.requestId) });
    }
  }

  private async begin(): Promise<bigint> {
    const { tenant, kinds, begin, sinceSeconds } = this.request;
    const { seq, objects } = await this.parts.work.run(tenant.id, async (tx) => {
      // Read the position before the objects, so that concurrent changes are repeated, not missed.
      const from = await this.parts.feed.newest(tx, sinceSeconds);
      const objects = begin === 'now' ? [] : await this.parts.objects.initial(tx, this.viewer, kinds);
      return { seq: from, objects };
    });
    for (const { kind, object } of objects) {
      await this.send({ type: 'ADDED', kind, ...idOf(object), object });
    }
    await this.send({ type: 'BOOKMARK' }, seq);
    return seq;
  }

  /** Sends each cluster whose verdict went stale or is confirmed again. Neither is in the change feed. */
  private async sendStaleChanges(): Promise<void> {
    const { tenant, kinds } = this.request;
    const before = this.stale;
    const after = kinds.includes('Cluster') ? await this.parts.staleVerdicts.find(tenant.id) : before;
    if (after === before) {
      return;
    }
    this.stale = after;
    for (const id of [...before, ...after].filter((one) => before.has(one) !== after.has(one))) {
      const object = await this.parts.work.run(tenant.id, (tx) =>
        this.parts.objects.present(tx, this.viewer, 'Cluster', id),
      );
      if (object !== undefined) {
        await this.send({ type: 'MODIFIED', kind: 'Cluster', id, object });
      }
    }
  }

  /** Watches share a batch only if they may see the same rows and would be offered the same actions. */
  private batchKey(seq: bigint): string {
    const { tenant, kinds } = this.request;
    const { tenantId, role, support } = this.principal;
    return JSON.stringify([tenant.id, currentReach(), tenantId, role, support, kinds, String(seq)]);
  }

  private read(seq: bigint): Promise<Batch> {
    return this.parts.work.run(this.request.tenant.id, async (tx) => {
      const { changes, newest } = await this.parts.feed.after(tx, seq, this.request.kinds, BATCH);
      let frames = '';
      for (const change of lastOfEach(changes)) {
        const frame = await this.frameOf(tx, change);
        frames += frame === undefined ? '' : this.encode(frame, change.seq);
      }
      const isFull = changes.length === BATCH;
      const last = changes.at(-1)?.seq ?? seq;
      return { frames: Buffer.from(frames), isFull, reached: !isFull && newest > last ? newest : last };
    });
  }

  private async frameOf(tx: TenantTx, change: PublishedChange): Promise<Frame | undefined> {
    const { objectId: id } = change;
    const kind = change.kind as WatchedKind;
    if (change.change === 'deleted') {
      return { type: 'DELETED', kind, id };
    }
    const object = await this.parts.objects.present(tx, this.viewer, kind, id);
    // The object was deleted meanwhile; a DELETED frame follows.
    return object === undefined ? undefined : { type: TYPES[change.change], kind, id, object };
  }

  private async authorise(): Promise<void> {
    this.principal = await this.parts.authenticator.authenticate(this.request.credential);
    // The clusters that the watch reads were fixed when it began.
    requireSameToken(this.request.principal.tokenId, this.principal);
    const { role, tenantId } = this.principal;
    const ownTenant = tenantId === this.request.tenant.id;
    const refused = this.request.kinds.find(
      (kind) => decideAccess({ role, ownTenant, access: ACCESS_OF_KIND[kind] }) !== 'allowed',
    );
    if (refused !== undefined) {
      throw new DomainError('forbidden', 'FORBIDDEN', `role ${role} may not watch ${refused}`);
    }
  }

  private send(frame: Frame, seq?: bigint): Promise<void> {
    return this.sink.write(this.encode(frame, seq));
  }

  private encode(frame: Frame, seq?: bigint): string {
    const id =
      seq === undefined ? '' : `id: ${writeResumeToken(this.parts.keys, this.request.tenant.id, seq)}\n`;
    return `${id}event: ${frame.type}\ndata: ${JSON.stringify(frame)}\n\n`;
  }
}

/** Keeps only the last change of each object, because frames show the current state. */
function lastOfEach(changes: readonly PublishedChange[]): readonly PublishedChange[] {
  const merged = new Map<string, PublishedChange>();
  for (const change of changes) {
    const key = `${change.kind} ${change.objectId}`;
    const isNew = change.change === 'updated' && merged.get(key)?.change === 'created';
    merged.delete(key); // Use the last change's position, so that a resumed watch gets no duplicates.
    merged.set(key, isNew ? { ...change, change: 'created' } : change);
  }
  return [...merged.values()];
}

function idOf(object: object): { id?: string } {
  return 'id' in object && typeof object.id === 'string' ? { id: object.id } : {};
}
