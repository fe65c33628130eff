/**
 * The one test of whether a change works on a control-plane member (ADR 29). Each changed component has run for the trial
 * time without a restart, and a process that runs the change has held its lease for as long. A ready pod proves neither:
 * a controller manager is ready while it waits for the lease, and starts its controllers only when it has it.
 */
import { ELECTED_COMPONENTS } from '../../../kubernetes/leader-leases';
import { keepsCrashing, lacksUsableLease, type ComponentRun } from '../../../machines/component-runs';
import { hasOutage } from '../../../machines/machine-outages';
import type { MachineView } from '../../model/cluster-snapshot';
import { componentsOf, isComponentWorking } from './observe-components';
import { CONTROLLER_OUTAGE_MS } from './observe-controllers';
import { isOverloaded } from './observe-overload';

export type Member = Pick<MachineView, 'gone' | 'facts' | 'factsAt' | 'history'> &
  Partial<Pick<MachineView, 'locked'>>;

export interface Trial<M extends Member = MachineView> {
  readonly machine: M;
  /** The changed components. Without a list, all have changed. */
  readonly components?: readonly string[];
  /** Whether another member runs the same change, so that its lead counts too. */
  readonly hasChange: (other: M) => boolean;
  readonly ignoresLeases?: boolean;
  /** No other member gets the change before this one has led. */
  readonly mustLead?: true;
  /** A component that has not crashed since then is tried again. */
  readonly crashesSince?: Date;
}

/** What a component has yet to show. */
export type Shortfall<M extends Member = MachineView> = {
  readonly component: string;
  readonly message: string;
} & (
  | {
      /** Only `starting` ends by itself. */
      readonly state: 'starting' | 'down' | 'leaderless' | 'crashing';
    }
  | { readonly state: 'standby'; readonly holder: M }
);

/** The change works if the list is empty. `members` are all machines of the control plane. */
export function testComponents<M extends Member>(members: readonly M[], trial: Trial<M>): Shortfall<M>[] {
  const { machine, components, hasChange } = trial;
  const living = members.filter(({ gone }) => !gone);
  const changed = [machine, ...living.filter((other) => other !== machine && hasChange(other))];
  return componentsOf(machine)
    .filter((name) => components?.includes(name) ?? true)
    .flatMap((name) => testComponent(name, trial, changed, living) ?? []);
}

const runOf = ({ history }: Member, name: string): ComponentRun | undefined => history.runs?.[name];

function testComponent<M extends Member>(
  component: string,
  { machine, ignoresLeases, crashesSince = new Date(0) }: Trial<M>,
  changed: readonly M[],
  members: readonly M[],
): Shortfall<M> | undefined {
  const run = runOf(machine, component);
  const isProven = changed.some((member) => runOf(member, component)?.hasLed === true);
  const isBlocked = isLeaseBlocked(component, machine, changed, members);
  const unsteady = testProcess(component, machine);
  const hasCrashed = (one: ComponentRun | undefined): boolean =>
    keepsCrashing(one) && (one?.crashedAt ?? crashesSince) >= crashesSince;
  // A process that has crashed as the leader is a ready standby afterwards.
  const isCrashing = isProven
    ? unsteady !== undefined && hasCrashed(run)
    : changed.some((member) => hasCrashed(runOf(member, component)));
  if (isCrashing && !isBlocked) {
    return { component, state: 'crashing', message: `${component} keeps crashing` };
  }
  const needsLease =
    ELECTED_COMPONENTS.includes(component) && ignoresLeases !== true && !lacksUsableLease(run);
  return (
    unsteady ??
    (needsLease && !isProven && !isBlocked ? testLease(component, machine, changed, members) : undefined)
  );
}

function testProcess(component: string, machine: Member): Shortfall<never> | undefined {
  const { isOutdated, hasRun } = runOf(machine, component) ?? {};
  if (!isComponentWorking(machine, component)) {
    return { component, state: 'down', message: `${component} is not ready` };
  }
  if (isOutdated === true) {
    return { component, state: 'down', message: `${component} has not restarted` };
  }
  return hasRun === true
    ? undefined
    : { component, state: 'starting', message: `${component} has only just started` };
}

function testLease<M extends Member>(
  component: string,
  machine: M,
  changed: readonly M[],
  members: readonly M[],
): Shortfall<M> | undefined {
  const lease = machine.facts?.leases?.[component];
  if (lease === undefined) {
    return { component, state: 'starting', message: `the lease of ${component} has not been read` };
  }
  if (hasExpired(machine, component)) {
    return { component, state: 'leaderless', message: `${component} has not taken its lease` };
  }
  const holder = members.find(
    ({ facts, history }) => (facts?.hostname ?? history.hostname) === lease.hostname,
  );
  if (holder === undefined || changed.includes(holder)) {
    // The holder's own probes may fail. One outside the control plane cannot be made to give the lease up.
    const isOutdated = holder !== undefined && runOf(holder, component)?.isOutdated === true;
    return !isOutdated && runOf(machine, component)?.term?.hasLasted === true
      ? undefined
      : { component, state: 'starting', message: `${component} has not led for long enough` };
  }
  return holder.locked === true || hasOutage(holder, 'talos')
    ? undefined
    : { component, state: 'standby', holder, message: `${component} has not led yet` };
}

const hasExpired = ({ facts }: Member, component: string): boolean =>
  facts?.expiredLeases?.includes(component) === true;

/** Whether nobody holds the lease for a reason other than the change. */
function isLeaseBlocked(
  component: string,
  machine: Member,
  changed: readonly Member[],
  members: readonly Member[],
): boolean {
  const hasCause = (member: Member): boolean =>
    isOverloaded(member) ||
    member.facts?.etcd?.alarms.includes('NOSPACE') === true ||
    member.facts?.blockingWebhooks?.some(({ blocks }) => blocks.includes('leases')) === true ||
    (!changed.includes(member) && failsToLead(member, component));
  return (
    hasExpired(machine, component) &&
    (runOf(machine, component)?.expired === 'before' || members.some(hasCause))
  );
}

function failsToLead(member: Member, component: string): boolean {
  const { factsAt, history } = member;
  const leaderlessMs = (factsAt?.getTime() ?? 0) - (history.leaderlessSince?.getTime() ?? Infinity);
  return hasExpired(member, component) && leaderlessMs >= CONTROLLER_OUTAGE_MS;
}
