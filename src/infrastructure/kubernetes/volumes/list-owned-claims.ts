/** Lists the PersistentVolumeClaims that have an owner, and follows their owners upward. */
import { z } from 'zod';
import { quote } from '../../../domain/checks/check-report';
import type { ObjectRef } from '../../../domain/manifest/read-manifest';
import type { OwnedClaim } from '../../../domain/storage/owned-claims';
import { callOrThrow } from '../call-or-throw';
import type { KubernetesTarget } from '../kubernetes-call';
import { parseResponse } from '../kubernetes-response';
import { listItems } from '../list-items';
import { METADATA_ONLY } from '../list-metadata';
import { ObjectApi } from '../object-api';

const Owned = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string().optional(),
    ownerReferences: z
      .array(z.object({ apiVersion: z.string(), kind: z.string(), name: z.string() }))
      .default([]),
  }),
});
type Metadata = z.output<typeof Owned>['metadata'];

interface Owner {
  readonly ref: ObjectRef;
  readonly parents: readonly ObjectRef[];
}

/** @throws DomainError, also if only a part could be read. */
export async function listOwnedClaims(target: KubernetesTarget, deadline: number): Promise<OwnedClaim[]> {
  const get = async (path: string): Promise<string> =>
    (await callOrThrow(target, { method: 'GET', path, accept: METADATA_ONLY }, deadline)).body;
  const api = new ObjectApi(target, deadline);
  const known = new Map<string, Owner>();
  const claims: OwnedClaim[] = [];
  for await (const { metadata } of listItems(get, '/api/v1/persistentvolumeclaims', Owned)) {
    const owners = await followOwners(api, known, ownersOf(metadata));
    if (owners.length > 0) {
      claims.push({ name: quote(`${metadata.namespace ?? ''}/${metadata.name}`), owners });
    }
  }
  return claims;
}

/** The claim of a pod's ephemeral volume ends with each of its pods anyway. */
const ownersOf = ({ namespace, ownerReferences }: Metadata): ObjectRef[] =>
  ownerReferences
    .filter(({ apiVersion, kind }) => apiVersion !== 'v1' || kind !== 'Pod')
    .map((owner) => ({ ...owner, ...(namespace !== undefined && { namespace }) }));

/** Owners can form a cycle. */
async function followOwners(
  api: ObjectApi,
  known: Map<string, Owner>,
  direct: readonly ObjectRef[],
): Promise<ObjectRef[]> {
  const found = new Set<Owner>();
  const queue = [...direct];
  for (const ref of queue) {
    const key = JSON.stringify(ref);
    const owner = known.get(key) ?? (await readOwner(api, ref));
    known.set(key, owner);
    queue.push(...(found.has(owner) ? [] : owner.parents));
    found.add(owner);
  }
  return [...found].map(({ ref }) => ref);
}

async function readOwner(api: ObjectApi, ref: ObjectRef): Promise<Owner> {
  const paths = await api.findPaths(ref);
  if (paths === undefined) {
    return { ref, parents: [] };
  }
  const { apiVersion, kind, name } = ref;
  const { status, body } = await api.call(ref, { method: 'GET', path: paths.item }, [404]);
  return {
    ref: paths.namespaced ? ref : { apiVersion, kind, name },
    parents: status === 404 ? [] : ownersOf(parseResponse(Owned, body).metadata),
  };
}
