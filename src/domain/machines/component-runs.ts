/**
 * Tracks how long each control-plane component of a machine has run and led. Durations are by Quorate's clock. A lease's
 * times come from its holder's clock, so they are only compared with each other.
 */
import { z } from 'zod';
import { COMPONENT_NAMES } from '../kubernetes/components';
import { ELECTED_COMPONENTS, type LeaseFact } from '../kubernetes/leader-leases';
import type { Stored } from '../shared/stored';
import { runsAlone } from './component-instances';
import type { MachineFacts } from './machine-facts';

/** The default of `COMPONENT_TRIAL_SECONDS`. */
export const TRIAL_MS = 60_000;

const API_SERVER = COMPONENT_NAMES.apiServer;

/** One process's tenure of a lease, on whichever machine it runs. */
const LeaseTerm = z.object({
  process: z.string(),
  /** The renewal with which the term was first seen. */
  firstRenewal: z.string(),
  since: z.date(),
  /** The process has renewed the lease, and held it for the trial time. */
  hasLasted: z.literal(true).optional(),
  /** How many terms in a row before this one ended sooner. */
  shortTerms: z.number().optional(),
});

export const ComponentRun = z.object({
  bootId: z.string().optional(),
  spec: z.string().optional(),
  /** When the component was first seen with this spec in this boot. The other fields start again then. */
  changedAt: z.date(),
  container: z.string().optional(),
  /** The container still has an earlier spec. */
  isOutdated: z.literal(true).optional(),
  /** When the container was first seen ready. */
  readySince: z.date().optional(),
  /** The container has run for the trial time. */
  hasRun: z.literal(true).optional(),
  /** The kubelet's count of restarts. */
  restarts: z.number().optional(),
  /** How often it has exited by itself beside a steady API server, since it last led for the trial time. */
  crashes: z.number().optional(),
  /** When the latest of those exits was seen. */
  crashedAt: z.date().optional(),
  /** The lease, as seen since the container started. */
  term: LeaseTerm.optional(),
  /** A process with this spec has led for the trial time. */
  hasLed: z.literal(true).optional(),
  /** Since when no probe has read a lease, although the API server was ready. */
  unreadSince: z.date().optional(),
  /** That has lasted for the trial time: election is off, or the lease cannot be read. */
  lacksLease: z.literal(true).optional(),
  /** The lease had expired when it was last read: `since` this change, or already `before` it. */
  expired: z.enum(['since', 'before']).optional(),
});
export type ComponentRun = Stored<typeof ComponentRun>;

/** By component name, such as `kube-scheduler`. */
export const ComponentRuns = z.record(z.string(), ComponentRun);
export type ComponentRuns = Stored<typeof ComponentRuns>;

/** The latest container of each component that Quorate has restarted to move its lease. */
export const RestartedContainers = z.record(z.string(), z.object({ id: z.string(), at: z.date() }));
export type RestartedContainers = Stored<typeof RestartedContainers>;

export interface RunProbe {
  readonly facts: MachineFacts;
  readonly at: Date;
  readonly trialMs: number;
  readonly restarted?: RestartedContainers | undefined;
}

/** A probe that gets no answer changes nothing: a container's ID later shows whether it has run all the time. */
export function trackRuns(known: ComponentRuns | undefined, probe: RunProbe): ComponentRuns | undefined {
  const { contact, kubernetesReady, staticPodSpecs } = probe.facts;
  if (contact !== 'configured') {
    return contact === 'maintenance' ? undefined : known;
  }
  const server = trackProcess(API_SERVER, known?.[API_SERVER], probe, false);
  // The other components exit whenever their API server is away.
  const isServerSteady =
    kubernetesReady === true && known?.[API_SERVER]?.hasRun === true && server.hasRun === true;
  const elected = ELECTED_COMPONENTS.filter((name) => name in (staticPodSpecs ?? known ?? {})).map((name) => {
    const run = trackProcess(name, known?.[name], probe, isServerSteady);
    return [name, trackLease(name, run, probe)] as const;
  });
  return { [API_SERVER]: server, ...Object.fromEntries(elected) };
}

function trackProcess(
  name: string,
  known: ComponentRun | undefined,
  probe: RunProbe,
  countsCrashes: boolean,
): ComponentRun {
  const { facts } = probe;
  const run = followSpec(name, known, probe);
  const { id, restarts } = facts.containers?.[name] ?? {};
  if (id === undefined || restarts === undefined) {
    return name === API_SERVER ? trackReadiness(run, probe) : run;
  }
  const exits = countsCrashes ? countExits(name, run, restarts, probe) : 0;
  const current = {
    ...(id === run.container ? run : withoutProcess(withoutMark(run))),
    container: id,
    restarts,
    ...(exits > 0 && { crashes: (run.crashes ?? 0) + exits, crashedAt: probe.at }),
  };
  // Pod statuses are up to 15 seconds old, and the list of running containers is not.
  if (facts.runningContainers !== undefined && !runsAlone(facts, name)) {
    return withoutProcess(current);
  }
  return isReady(name, facts) && current.isOutdated !== true ? countTime(current, probe) : current;
}

const isReady = (name: string, { kubernetesReady, staticPods }: MachineFacts): boolean =>
  (name === API_SERVER ? kubernetesReady : staticPods?.[name]) === true;

/** Counts the restarts since the previous probe, without one that Quorate asked for. */
function countExits(name: string, run: ComponentRun, restarts: number, { restarted }: RunProbe): number {
  const wasAsked = run.container !== undefined && restarted?.[name]?.id === run.container;
  return Math.max(0, restarts - (run.restarts ?? restarts) - Number(wasAsked));
}

/** Without a pod status, only a failed /readyz shows that the API server may have restarted. */
const trackReadiness = (run: ComponentRun, probe: RunProbe): ComponentRun =>
  probe.facts.kubernetesReady === true ? countTime(withoutMark(run), probe) : withoutProcess(run);

/** Begins a new record after a reboot or a change of the spec. */
function followSpec(name: string, known: ComponentRun | undefined, { facts, at }: RunProbe): ComponentRun {
  const earlier: ComponentRun = known ?? { changedAt: at };
  const bootId = facts.bootId ?? earlier.bootId;
  const spec = facts.staticPodSpecs?.[name] ?? earlier.spec;
  if (earlier.bootId === bootId && earlier.spec === spec) {
    return earlier;
  }
  const oldContainer =
    earlier.bootId === bootId && earlier.spec !== undefined ? earlier.container : undefined;
  return {
    ...(bootId !== undefined && { bootId }),
    ...(spec !== undefined && { spec }),
    changedAt: at,
    ...(oldContainer !== undefined && { container: oldContainer, isOutdated: true }),
    ...(earlier.expired !== undefined && { expired: 'before' }),
  };
}

const hasPassed = (since: Date, { at, trialMs }: RunProbe): boolean =>
  at.getTime() - since.getTime() >= trialMs;

function countTime(run: ComponentRun, probe: RunProbe): ComponentRun {
  const { readySince = probe.at } = run;
  return { ...run, readySince, ...(hasPassed(readySince, probe) && { hasRun: true }) };
}

const withoutProcess = ({
  readySince: _since,
  hasRun: _run,
  term: _term,
  ...run
}: ComponentRun): ComponentRun => run;

const withoutMark = ({ isOutdated: _isOutdated, ...run }: ComponentRun): ComponentRun => run;

function trackLease(name: string, known: ComponentRun, probe: RunProbe): ComponentRun {
  const { facts, at } = probe;
  if (facts.kubernetesReady !== true) {
    return known;
  }
  const lease = facts.leases?.[name];
  if (lease === undefined) {
    const { unreadSince = at } = known;
    return { ...known, unreadSince, ...(hasPassed(unreadSince, probe) && { lacksLease: true }) };
  }
  const { unreadSince: _since, lacksLease: _lacks, term: earlier, expired = 'since', ...run } = known;
  if (facts.expiredLeases?.includes(name) === true) {
    return { ...run, expired };
  }
  if (run.readySince === undefined || !isReady(name, facts)) {
    return run;
  }
  const term = extendTerm(earlier, lease, probe);
  if (term.hasLasted !== true || lease.hostname !== facts.hostname) {
    return { ...run, term };
  }
  const { crashes: _crashes, crashedAt: _crashedAt, ...leader } = run;
  return { ...leader, term, hasLed: true };
}

/** A lease outlives its holder. Only the holder renews it, so a renewal during the container's run is that container's. */
function extendTerm(
  known: ComponentRun['term'],
  { process, renewal }: LeaseFact,
  probe: RunProbe,
): NonNullable<ComponentRun['term']> {
  if (known?.process !== process) {
    const shortTerms = known === undefined || known.hasLasted === true ? 0 : (known.shortTerms ?? 0) + 1;
    return { process, firstRenewal: renewal, since: probe.at, ...(shortTerms > 0 && { shortTerms }) };
  }
  return renewal !== known.firstRenewal && hasPassed(known.since, probe)
    ? { ...known, hasLasted: true }
    : known;
}

/** More than the moves of any trial. */
const MAX_SHORT_TERMS = 25;

/** Whether the lease shows nothing: it cannot be read, or something else keeps rewriting it. */
export const lacksUsableLease = (run: ComponentRun | undefined): boolean =>
  run?.lacksLease === true || (run?.term?.shortTerms ?? 0) >= MAX_SHORT_TERMS;

/** One exit can follow a short loss of etcd, or an earlier outage of the API server. */
const CRASHES = 2;

export const keepsCrashing = (run: ComponentRun | undefined): boolean => (run?.crashes ?? 0) >= CRASHES;

/** Whether a component keeps crashing on one of these machines, and has led on none of them. */
export const hasCrashingComponent = (
  ...histories: readonly { readonly runs?: ComponentRuns | undefined }[]
): boolean =>
  ELECTED_COMPONENTS.some((name) => {
    const runs = histories.map((history) => history.runs?.[name]);
    return runs.some(keepsCrashing) && !runs.some((run) => run?.hasLed === true);
  });
