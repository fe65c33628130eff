/** When a cluster's lifetime ends, or why the cluster has outlasted it. */
import { EXPIRY_BLOCKER_TEXTS } from '../../domain/shared/cluster-expiry';
import { formatTime } from '../../domain/shared/format-time';
import type { Cluster } from '../api/api-types';
import { duration } from './relative-age';

function timeLeft(expiresAt: string, now: number): string {
  const leftMs = Date.parse(expiresAt) - now;
  return leftMs > 0 ? `in ${duration(leftMs)}` : 'now';
}

/** Follows a cluster's age in a table. */
export function expirySuffix({ expiresAt, expiryBlocker }: Cluster, now: number): string {
  if (expiresAt === null) {
    return '';
  }
  return expiryBlocker === null ? `, expires ${timeLeft(expiresAt, now)}` : ', cannot expire';
}

/** Empty if the cluster has no lifetime. */
export function expiryLines(cluster: Cluster, now: number): string[] {
  const { expiresAt, expiryBlocker } = cluster;
  if (expiresAt === null) {
    return [];
  }
  const state =
    expiryBlocker === null
      ? timeLeft(expiresAt, now)
      : `not deleted, because ${EXPIRY_BLOCKER_TEXTS[expiryBlocker]}`;
  return [`Expires: ${formatTime(new Date(expiresAt))} (${state})`];
}
