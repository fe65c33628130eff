/** Applies watch events to queries keyed [tenant, kind, ...]: patches objects in place and refetches derived data. */
import type { QueryClient } from '@tanstack/react-query';
import type { Schemas } from '../api/client';

export type Frame = Schemas['WatchFrame'];
export type Key = readonly unknown[];

interface Known {
  readonly id?: unknown;
  readonly items?: unknown;
  readonly pages?: unknown;
}
const isKnown = (value: unknown): value is Known => typeof value === 'object' && value !== null;

/** Returns the same reference if the object is absent, to avoid a re-render. */
export function putObject(data: unknown, id: string, object: object): unknown {
  if (!isKnown(data)) {
    return data;
  }
  if (data.id === id) {
    return object;
  }
  for (const part of ['items', 'pages'] as const) {
    const list = data[part];
    if (Array.isArray(list)) {
      const next = list.map((entry: unknown) => putObject(entry, id, object));
      return next.every((entry, index) => entry === list[index]) ? data : { ...data, [part]: next };
    }
  }
  return data;
}

/** Invalidated queries stay invalidated, because a patched list may still lack new objects. */
export function patchCaches(queries: QueryClient, tenant: string, frames: readonly Frame[]): void {
  for (const { kind, id, object } of frames) {
    if (kind === undefined || id === undefined || !isKnown(object)) {
      continue;
    }
    for (const query of queries.getQueryCache().findAll({ queryKey: [tenant, kind] })) {
      const { data, isInvalidated } = query.state;
      const next = putObject(data, id, object);
      if (next !== data) {
        queries.setQueryData(query.queryKey, next);
        if (isInvalidated) {
          query.invalidate();
        }
      }
    }
  }
}

const textOf = (object: unknown, field: string): string | undefined => {
  const value = isKnown(object) ? (object as Readonly<Record<string, unknown>>)[field] : undefined;
  return typeof value === 'string' ? value : undefined;
};

/** Query keys that a watch event invalidates. */
export function outdatedBy(tenant: string, { type, kind, object }: Frame): readonly Key[] {
  if (kind === undefined) {
    return [];
  }
  const cluster = kind === 'Cluster' ? textOf(object, 'name') : textOf(object, 'cluster');
  const lists = type === 'MODIFIED' ? [] : [[tenant, kind]];
  // An update can change which objects match a filtered list.
  const some = type === 'MODIFIED' ? [[tenant, kind, 'some']] : lists;
  // Backups and probes update clusters all the time, and are not in the audit log.
  const audit = type === 'MODIFIED' ? [] : [[tenant, 'Audit']];
  switch (kind) {
    case 'Cluster':
      return [
        ...some,
        ...audit,
        [tenant, 'ClusterSummary'],
        ...(cluster ? [[tenant, 'OfCluster', cluster]] : []),
      ];
    case 'Operation':
      return [...some, ...audit, ...(cluster ? [[tenant, 'Timeline', cluster]] : [])];
    case 'Event':
      return [...lists, ...(cluster ? [[tenant, 'Timeline', cluster]] : [])];
    // Any setting may have changed, and with it what the user may do.
    case 'Tenant':
      return [[tenant], ['session'], ['options']];
    // A login or an accepted invitation creates a token without a change of settings.
    case 'Token':
      return [...some, ...audit, [tenant, 'Invitation'], [tenant, 'ClusterSummary', 'quota']];
    case 'Machine':
      return type === 'ADDED' ? [...lists, [tenant, 'MachineJoinToken']] : lists;
    case 'MachineClass':
      return [...lists, ...audit];
    case 'ClusterMachine':
    case 'Provider':
    case 'SupportSession':
      return lists;
  }
}
