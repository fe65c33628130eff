/** What a change means for a Talos upgrade that has halted, or was aborted or withdrawn. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { changesImages } from '../maintenance/maintenance-record';
import type { Consequence } from '../shared/consequence';
import type { Violation } from '../shared/errors';
import { lowersTalos, type AttemptEnd } from '../versions/talos-return';
import { TALOS_PATH } from '../versions/version-verdict';

export interface StoppedChange {
  readonly before: ClusterSpec;
  readonly after: ClusterSpec;
  readonly end: AttemptEnd | undefined;
  /** An abort or a withdrawal holds the upgrade, so that another image does not start it again. */
  readonly isHeld: boolean;
}

export type UpgradeFate = 'returns' | 'restarts' | 'stays-given-up';

/** Undefined if the change is an ordinary one. */
export function fateOfUpgrade({ before, after, end, isHeld }: StoppedChange): UpgradeFate | undefined {
  if (lowersTalos(before, after)) {
    return 'returns';
  }
  if (end === undefined || before.talosVersion !== after.talosVersion) {
    return undefined;
  }
  return changesImages(before, after) && !isHeld ? 'restarts' : 'stays-given-up';
}

export function describeFate(
  fate: UpgradeFate | undefined,
  before: ClusterSpec,
  after: ClusterSpec,
): Consequence[] {
  const lines = {
    returns: `Talos ${before.talosVersion} to ${after.talosVersion}: no machine changes, because all of them still run ${after.talosVersion}`,
    restarts: `Talos ${after.talosVersion}: the halted upgrade starts again with the new image, on every machine that lacks it`,
  };
  return fate === undefined || fate === 'stays-given-up' ? [] : [{ what: lines[fate], destructive: false }];
}

/** For a sync that changes something else. */
export function warnOfGivenUp({ name, talosVersion }: ClusterSpec, { message }: AttemptEnd): Violation {
  return {
    path: TALOS_PATH,
    code: 'CHANGE_HALTED',
    reason: `The upgrade to Talos ${talosVersion} stays given up: ${message}. A new image, or a Kubernetes version that needs this release, waits with it.`,
    remedy: `To see what you can do, run: quorate cluster explain ${name}`,
  };
}
