/** Describes what a new cluster takes over from another cluster's backup. */
import { LIST_TOKEN_SECRETS, nameTokenSecrets } from '../rotation/signing-key';
import type { Consequence } from '../shared/consequence';
import { formatTime } from '../shared/format-time';

interface Source {
  readonly id: string;
  readonly clusterName: string;
  readonly takenAt: Date;
}

/** @param tokens the backup's service-account token Secrets; undefined if they could not be listed. */
export function describeCopy(
  { id, clusterName, takenAt }: Source,
  tokens: readonly string[] | undefined,
): Consequence[] {
  return [
    `Restores backup ${id} of ${clusterName}, taken at ${formatTime(takenAt)}`,
    'Starts the workloads in the backup, including its CronJobs, as soon as the cluster has workers',
    `Copies the Secrets of ${clusterName}, except its tokens. Their passwords and keys work wherever they do now`,
    ...describeTokens(clusterName, tokens),
  ].map((what) => ({ what, destructive: false }));
}

function describeTokens(source: string, tokens: readonly string[] | undefined): string[] {
  if (tokens === undefined) {
    return [
      `Leaves out every service-account token Secret, which you must create again. List them in ${source} with: ${LIST_TOKEN_SECRETS}`,
    ];
  }
  return tokens.length === 0
    ? []
    : [
        `Leaves out these service-account token Secrets, which you must create again: ${nameTokenSecrets(tokens)}`,
      ];
}
