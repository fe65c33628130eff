/** Describes what a change of a template's manifests does to the cluster's objects. */
import { deletedObjects } from '../manifest/deleted-objects';
import type { ObjectRef } from '../manifest/read-manifest';
import { counted } from '../shared/counted';
import type { ManifestSpec } from '../manifest/manifest-spec';
import type { Consequence } from '../shared/consequence';
import { firstFew } from '../shared/first-few';
import { claimsOwnedBy, mayOwnClaims, type OwnedClaim } from '../storage/owned-claims';

/** The kinds whose deletion takes data with it that no manifest can bring back. */
const HOLDS_DATA = new Map([
  ['Namespace', 'with everything in it'],
  ['CustomResourceDefinition', 'with all of its objects'],
  ['PersistentVolumeClaim', 'and possibly its data'],
  ['PersistentVolume', 'and possibly its data'],
  ['VolumeSnapshot', 'and possibly its data'],
  ['VolumeSnapshotContent', 'and possibly its data'],
]);
/** The most objects without data that a preview names. Those with data are all named. */
const MOST_NAMED = 500;

const nameOf = ({ kind, namespace, name }: ObjectRef): string =>
  `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;

export interface ManifestChange {
  /** What the change does to the objects of manifests. */
  readonly objects: readonly Consequence[];
  /** The deleted objects that take data with them only if they own a claim. */
  readonly possibleOwners: readonly ObjectRef[];
}

/** With `isReduced`, the deleted objects are neither named nor counted, because only the stored manifests have them. */
export function manifestConsequences(
  before: readonly ManifestSpec[],
  after: readonly ManifestSpec[],
  isReduced = false,
): ManifestChange {
  const deleted = deletedObjects(before, after);
  const changes = after.flatMap((next) =>
    before.flatMap((was) => (was.name === next.name ? changeOf(was, next) : [])),
  );
  return {
    objects: [
      ...(isReduced ? summarize(deleted) : nameAll(deleted)),
      ...changes.map((what) => ({ what, destructive: false })),
    ],
    possibleOwners: deleted.filter(({ kind }) => !HOLDS_DATA.has(kind)),
  };
}

/** Names the claims that go with the deleted objects. `claims` is undefined if the Kubernetes API did not list them. */
export function claimConsequences(
  deleted: readonly ObjectRef[],
  claims: readonly OwnedClaim[] | undefined,
  isReduced = false,
): Consequence[] {
  const losses = claims === undefined ? possibleLosses(deleted) : knownLosses(deleted, claims);
  const summary = `Deleted Kubernetes objects ${claims === undefined ? 'may take' : 'take'} claims and their data with them`;
  return (isReduced && losses.length > 0 ? [summary] : losses).map((what) => ({ what, destructive: true }));
}

const knownLosses = (deleted: readonly ObjectRef[], claims: readonly OwnedClaim[]): string[] =>
  deleted.flatMap((ref) => {
    const owned = claimsOwnedBy(ref, claims);
    return owned.length === 0
      ? []
      : `${nameOf(ref)} deleted, with ${counted(owned.length, 'claim')} and possibly the data: ${firstFew(owned)}`;
  });

function possibleLosses(deleted: readonly ObjectRef[]): string[] {
  const names = deleted.filter(mayOwnClaims).map(nameOf);
  return names.length === 0
    ? []
    : [
        `Claims and their data may be deleted with ${firstFew(names)}: the Kubernetes API did not list the claims`,
      ];
}

function summarize(deleted: readonly ObjectRef[]): Consequence[] {
  const destructive = deleted.some(({ kind }) => HOLDS_DATA.has(kind));
  const what = `Kubernetes objects that the manifests no longer have are deleted${destructive ? ', some with their data' : ''}`;
  return deleted.length === 0 ? [] : [{ what, destructive }];
}

function nameAll(deleted: readonly ObjectRef[]): Consequence[] {
  const others = deleted.filter(({ kind }) => !HOLDS_DATA.has(kind)).map(nameOf);
  const more = others.length > MOST_NAMED ? `, and ${others.length - MOST_NAMED} more` : '';
  const rest = `${counted(others.length, 'Kubernetes object')} deleted: ${others.slice(0, MOST_NAMED).join(', ')}${more}`;
  return [
    ...deleted.flatMap((ref) => {
      const loss = HOLDS_DATA.get(ref.kind);
      return loss === undefined ? [] : [{ what: `${nameOf(ref)} deleted, ${loss}`, destructive: true }];
    }),
    ...(others.length > 0 ? [{ what: rest, destructive: false }] : []),
  ];
}

function changeOf(was: ManifestSpec, { name, mode, content }: ManifestSpec): string[] {
  if (mode === 'full') {
    return was.mode === mode
      ? []
      : [`manifest ${name}: applied now, which undoes edits of the fields that it sets`];
  }
  return [
    ...(was.mode === mode
      ? []
      : [`manifest ${name}: its objects become yours, and are never updated or deleted`]),
    ...(was.content === content
      ? []
      : [`manifest ${name}: the new content has no effect if this one-time manifest was already applied`]),
  ];
}
