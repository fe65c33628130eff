/** The two waits that let a rotation replace the service-account signing key without refusing a token that is in use. */
import { ISSUER_CACHE_MS, TOKEN_RENEWAL_MS } from '../../../rotation/signing-key';
import { formatTime } from '../../../shared/format-time';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import type { KeyMilestone } from '../../model/stored/secrets';

export interface KeyWait {
  readonly cause: 'KeyPublication' | 'TokenRenewal';
  readonly milestone: KeyMilestone;
  /** Absent until the milestone is recorded. */
  readonly until: Date | undefined;
}

/** The wait before the rotation's next phase, unless that has none or it is over. */
export function keyWaitOf(snapshot: ClusterSnapshot): KeyWait | undefined {
  const { caRotation, spec } = snapshot.cluster;
  switch (caRotation?.scope?.signingKey === true ? caRotation.turnsLeft : undefined) {
    case 2:
      return spec.features.workloadIdentity
        ? waitAfter(snapshot, 'keyPublishedAt', ISSUER_CACHE_MS, 'KeyPublication')
        : undefined;
    case 1:
      return waitAfter(snapshot, 'switchedAt', TOKEN_RENEWAL_MS, 'TokenRenewal');
    default:
      return undefined;
  }
}

export const describeKeyWait = ({
  cause,
  until,
}: {
  readonly cause: KeyWait['cause'];
  readonly until: Date;
}): string =>
  cause === 'KeyPublication'
    ? `the new CAs and signing key start signing at ${formatTime(until)}, so that services which cache the issuer's keys know the new one`
    : `the old CAs and signing key are accepted until at least ${formatTime(until)}, while kubelets renew pods' tokens: create token Secrets again before then`;

function waitAfter(
  { cluster, now }: ClusterSnapshot,
  milestone: KeyMilestone,
  waitMs: number,
  cause: KeyWait['cause'],
): KeyWait | undefined {
  const since = cluster.caRotation?.[milestone];
  const until = since && new Date(since.getTime() + waitMs);
  return until !== undefined && now >= until ? undefined : { cause, milestone, until };
}
