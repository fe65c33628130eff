/** A preview token limits a sync to what its preview showed. It is not consent. */
import { createHash } from 'node:crypto';
import type { Effect } from '../../domain/shared/effect';
import { DomainError } from '../../domain/shared/errors';
import type { ClusterRow } from '../clusters/cluster-rows';
import type { ChangeTerms, CompiledTemplate } from './ports/template-compiler';
import type { SyncPlan } from './sync-plan';

const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('base64url');

/** The first part of a token: the cluster's generation, the requested spec and the waivers. */
export function requestToken(
  { digest, spec }: CompiledTemplate,
  existing: ClusterRow | undefined,
  { allowUnprotected }: ChangeTerms,
): string {
  const base = existing === undefined ? null : [existing.id, existing.generation];
  return hashOf([base, digest, spec.talosVersion, spec.kubernetesVersion, allowUnprotected]);
}

/** Adds what can change within a generation: the workers that the sync keeps, and its effects. */
export function previewToken({ token, removals }: SyncPlan, effects: readonly Effect[]): string {
  const shown = [...removals.withdrawn, ...effects];
  return shown.length === 0 ? token : `${token}.${hashOf(shown)}`;
}

/** Throws PREVIEW_STALE if the request was made for another state of the cluster, or previewed for another template. */
export function refuseStaleRequest(
  { spec, source: { basis } }: CompiledTemplate,
  existing: ClusterRow | undefined,
  token: string,
  agreed: string | undefined,
): void {
  const isSameBasis =
    basis === undefined || (basis?.id === existing?.id && basis?.generation === existing?.generation);
  if (!isSameBasis || agreed?.startsWith(token) === false) {
    throw stale(spec.name);
  }
}

/** Throws PREVIEW_STALE if the sync would do anything else than its preview showed. */
export function refuseStalePreview(
  plan: SyncPlan,
  effects: readonly Effect[],
  agreed: string | undefined,
): void {
  if (agreed !== undefined && agreed !== previewToken(plan, effects)) {
    throw stale(plan.spec.name);
  }
}

const stale = (name: string): DomainError =>
  new DomainError(
    'stale',
    'PREVIEW_STALE',
    `cluster ${name} or its template has changed since the preview; nothing was changed`,
  );
