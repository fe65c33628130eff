/** A template's return from a Talos release to the one that its machines run. */
import { z } from 'zod';
import type { Stored } from '../shared/stored';
import { compareVersions, readVersion } from './parse-version';
import type { VersionPair } from './version-verdict';

/** How the attempt at a release had ended when the template left it. */
export const AttemptEnd = z.object({
  kind: z.enum(['halted', 'aborted', 'withdrawn']),
  /** Both tenants and operators read it. */
  message: z.string(),
  /** The tenant can have caused the failure; see `blame.ts`. */
  isTenantFailure: z.boolean(),
});
export type AttemptEnd = Stored<typeof AttemptEnd>;

export const TalosReturn = z.object({
  /** The release that the template has left. */
  from: z.string(),
  /** In ISO 8601. */
  at: z.string(),
  /** Absent if the upgrade was only waiting. */
  end: AttemptEnd.optional(),
  /** Why an earlier attempt at that release halted. */
  earlierFailure: z.string().optional(),
});
export type TalosReturn = Stored<typeof TalosReturn>;

/** What has become of the attempts at the template's release. */
export type Attempts = Pick<TalosReturn, 'end' | 'earlierFailure'>;

/** The version checks accept a lower release only if every machine runs it. */
export const lowersTalos = (before: VersionPair, after: VersionPair): boolean =>
  [before, after].every(({ talosVersion }) => readVersion(talosVersion) !== undefined) &&
  compareVersions(after.talosVersion, before.talosVersion) < 0;

/** What a change starts from. A return changes no machine, because none has the release of `before`. */
export const startOfChange = <S extends VersionPair>(before: S, after: VersionPair): S =>
  lowersTalos(before, after) ? { ...before, talosVersion: after.talosVersion } : before;

/** Why the release failed in the latest attempt at it that halted. */
export const failureOf = ({ end, earlierFailure }: TalosReturn): string | undefined =>
  end?.kind === 'halted' ? end.message : earlierFailure;

/** The releases that no automatic patch brings again. One that was only withdrawn comes again if an operator restores it. */
export const declinedReleases = (returns: readonly TalosReturn[] = []): string[] =>
  returns
    .filter((one) => one.end?.kind !== 'withdrawn' || failureOf(one) !== undefined)
    .map(({ from }) => from);
