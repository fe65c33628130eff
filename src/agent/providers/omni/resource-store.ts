/** The bridge's resources. A change becomes visible only after the server has stored it. */
import { Event_Type, Resource, type Event } from '../../../generated/proto/talos/cosi/state';
import { oneAtATime } from '../../../platform/plumbing/one-at-a-time';
import type { ProviderState } from '../../sdk/infra-provider';
import { isDurable, isOfKind, type Kind, type Pointer, type StoredResource } from './resource-kinds';

const keyOf = ({ namespace, type, id }: Pointer): string => `${namespace}/${type}/${id}`;

export class ResourceStore {
  private readonly resources = new Map<string, StoredResource>();
  private readonly watchers = new Set<{ kind: Kind; notify: (event: Event) => void }>();
  private readonly inTurn = oneAtATime();

  constructor(private readonly state: Pick<ProviderState, 'entries' | 'write'>) {
    for (const [key, value] of state.entries) {
      this.resources.set(key, Resource.decode(value) as StoredResource);
    }
  }

  get(pointer: Pointer): StoredResource | undefined {
    return this.resources.get(keyOf(pointer));
  }

  find(matches: (metadata: StoredResource['metadata']) => boolean): StoredResource[] {
    return [...this.resources.values()].filter(({ metadata }) => matches(metadata));
  }

  /** Returns a function that ends the watch. */
  watch(kind: Kind, notify: (event: Event) => void): () => void {
    const watcher = { kind, notify };
    this.watchers.add(watcher);
    return () => this.watchers.delete(watcher);
  }

  /**
   * Changes run one at a time. `change` returns the new resource, undefined to delete it, or its argument to change
   * nothing. The store sets the version and the times.
   */
  modify(
    pointer: Pointer,
    change: (current: StoredResource | undefined) => StoredResource | undefined,
  ): Promise<StoredResource | undefined> {
    return this.inTurn(() => {
      const old = this.get(pointer);
      const next = change(old);
      return next === old ? old : this.commit(pointer, old, next && withNextVersion(next, old));
    });
  }

  private async commit(
    pointer: Pointer,
    old: StoredResource | undefined,
    next: StoredResource | undefined,
  ): Promise<StoredResource | undefined> {
    const key = keyOf(pointer);
    if (isDurable(pointer)) {
      await this.state.write(key, next && Resource.encode(next).finish());
    }
    if (next === undefined) {
      this.resources.delete(key);
    } else {
      this.resources.set(key, next);
    }
    const event: Event =
      next === undefined
        ? { type: Event_Type.DESTROYED, resource: old, old: undefined }
        : { type: old === undefined ? Event_Type.CREATED : Event_Type.UPDATED, resource: next, old };
    [...this.watchers].filter(({ kind }) => isOfKind(pointer, kind)).forEach(({ notify }) => notify(event));
    return next;
  }
}

function withNextVersion(next: StoredResource, old: StoredResource | undefined): StoredResource {
  const updated = new Date();
  const { version = '0', created = updated } = old?.metadata ?? {};
  return { ...next, metadata: { ...next.metadata, version: String(Number(version) + 1), created, updated } };
}
