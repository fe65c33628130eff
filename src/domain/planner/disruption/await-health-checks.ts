/** Runs the template's health checks until all have passed. The cluster stores the results of one round. */
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findApiServer } from '../observe/health/find-api-server';

const POLL_MS = 3_000;
/** How long a passed health check stays valid. While other checks still run, its age counts up to their latest run. */
export const FRESH_MS = 5 * 60_000;
/** A round whose next run is this late has been abandoned. */
const ABANDONED_MS = 2 * 60_000;

/** Plans the runs that are due; undefined once all checks have passed. `next` names what they must pass before. */
export function awaitHealthChecks(
  snapshot: ClusterSnapshot,
  round: string,
  next: { readonly target: string; readonly type: string },
): Contribution | undefined {
  const open = openChecks(snapshot, round);
  if (open.length === 0) {
    return undefined;
  }
  const via = findApiServer(snapshot);
  const names = open.filter(({ isDue }) => isDue).map(({ name }) => name);
  const because = `they must pass before ${next.type}`;
  return {
    steps:
      via === undefined || names.length === 0
        ? []
        : [step('RunHealthChecks', next.target, because, { round, names, viaMachineId: via.id })],
    waiting: open.map(({ name, message }) => ({
      on: `health check ${name}`,
      cause: 'HealthCheckNotPassed',
      result: message,
    })),
  };
}

/** The round that still runs or repeats a check, if there is one. */
export function runningRound({ cluster: { healthChecks, spec }, now }: ClusterSnapshot): string | undefined {
  const isRunning = healthChecks?.results.some(({ name, state, checkedAt }) => {
    const { intervalSeconds = 0 } = spec.healthChecks?.find((check) => check.name === name) ?? {};
    return state !== 'passed' && now.getTime() - checkedAt < intervalSeconds * 1000 + ABANDONED_MS;
  });
  return isRunning === true ? healthChecks?.round : undefined;
}

function openChecks(
  { cluster, now }: ClusterSnapshot,
  round: string,
): { name: string; message: string; isDue: boolean }[] {
  const recorded = cluster.healthChecks?.round === round ? cluster.healthChecks.results : [];
  const isExpired = recorded.every(
    ({ state, checkedAt }) => state === 'passed' && now.getTime() - checkedAt >= FRESH_MS,
  );
  const results = isExpired ? [] : recorded;
  const lastStart = Math.max(...results.map(({ startedAt }) => startedAt));
  return (cluster.spec.healthChecks ?? []).flatMap(({ name, intervalSeconds }) => {
    const {
      state,
      checkedAt = 0,
      message = 'not started yet',
    } = results.find((result) => result.name === name) ?? {};
    const pauseMs = state === 'failed' ? intervalSeconds * 1000 : POLL_MS;
    return state === 'passed' && lastStart - checkedAt < FRESH_MS
      ? []
      : [{ name, message, isDue: now.getTime() - checkedAt >= pauseMs }];
  });
}
