/** Announces that a cluster has waited too long for a person, and that it no longer does. */
import { ACTION_EVENTS } from '../action-events';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterPlan, NeededAction } from '../../model/cluster-plan';
import type { ActionKey, OpenAction, StoredVerdict } from '../../model/verdict';
import { recordHolds, unheldMs } from './record-holds';
import type { EventDraft } from '../../../shared/event-draft';

/** A wait that returns within this time, as after a retry that fails again, continues its incident. */
const RETURN_MS = 5 * MINUTE_MS;

const ACTORS = ['tenant', 'platform'] as const;

const RESOLVED = {
  tenant: 'The cluster no longer waits for you.',
  platform: 'The cluster no longer waits for a platform operator.',
} as const;

type Planned = Pick<ClusterPlan, 'neededActions' | 'replacingSetIds' | 'steps' | 'complete' | 'isWithheld'>;

export type StoredActions = Pick<StoredVerdict, 'openActions' | 'heldPeriods'>;

interface RecordedActions {
  readonly stored: StoredActions;
  readonly events: readonly EventDraft[];
}

export function recordActions(previous: StoredActions, plan: Planned, now: Date): RecordedActions {
  const before = previous.openActions ?? [];
  const heldPeriods = recordHolds(previous.heldPeriods ?? [], plan.isWithheld === true, now);
  const needs = plan.neededActions
    .filter(({ isTimed }) => !(isTimed && plan.isWithheld))
    .filter(
      ({ overdue }) => overdue === undefined || unheldMs(heldPeriods, overdue.since, now) >= overdue.limitMs,
    );
  const needed = new Map(needs.toReversed().map((one) => [keyOf(one), one]));
  const known = new Map(before.map((one) => [keyOf(one), one]));
  const current = [...new Set([...known.keys(), ...needed.keys()])].flatMap((key) => {
    const earlier = known.get(key);
    const need = needed.get(key);
    return (need ? whileNeeded(earlier, need, needs, now) : earlier && whileAbsent(earlier, plan, now)) ?? [];
  });
  const open = [...current, ...outlivedActions(before, current, needs)];
  const announced = open
    .filter((one) => one.isNotified && !known.get(keyOf(one))?.isNotified)
    .flatMap((one) => needed.get(keyOf(one)) ?? []);

  const events = ACTORS.flatMap((actor): EventDraft[] => {
    const { required, resolved } = ACTION_EVENTS[actor];
    // Equal events share a row, which one status write cannot update twice.
    const messages = new Set(announced.filter((one) => one.actor === actor).map(({ message }) => message));
    if (messages.size > 0) {
      return [...messages].map((message) => ({ type: 'Warning', reason: required, message }));
    }
    const hasEnded = hasIncident(before, actor) && !hasIncident(open, actor);
    return hasEnded ? [{ type: 'Normal', reason: resolved, message: RESOLVED[actor] }] : [];
  });
  const stored = {
    ...(open.length > 0 && { openActions: open }),
    ...(heldPeriods.length > 0 && { heldPeriods }),
  };
  return { stored, events };
}

/** Machines that wait for the same cause share one notification. */
const keyOf = ({ actor, cause, refusal }: ActionKey): string => `${actor} ${cause} ${refusal ?? ''}`;

const hasIncident = (actions: readonly OpenAction[], actor: OpenAction['actor']): boolean =>
  actions.some((one) => one.actor === actor && one.isNotified === true);

/** An incident stays open while the cluster waits for the same person for a cause that is not announced yet. */
const outlivedActions = (
  before: readonly OpenAction[],
  current: readonly OpenAction[],
  needs: readonly NeededAction[],
): readonly OpenAction[] =>
  before.filter(
    ({ actor, isNotified }) =>
      isNotified === true && !hasIncident(current, actor) && needs.some((need) => need.actor === actor),
  );

function whileNeeded(
  earlier: OpenAction | undefined,
  need: NeededAction,
  needs: readonly NeededAction[],
  now: Date,
): OpenAction {
  const { actor, cause, refusal, notifyAfterMs } = need;
  const since = earlier?.since ?? now.toISOString();
  const isNotified = earlier?.isNotified === true || now.getTime() - Date.parse(since) >= notifyAfterMs;
  const setIds = needs
    .filter((one) => keyOf(one) === keyOf(need))
    .flatMap(({ retriedIn }) => retriedIn ?? []);
  const retriedSetIds = [...new Set([...(earlier?.retriedSetIds ?? []), ...setIds])];
  return {
    actor,
    cause,
    ...(refusal && { refusal }),
    since,
    ...(isNotified && { isNotified }),
    ...(retriedSetIds.length > 0 && { retriedSetIds }),
  };
}

function whileAbsent(earlier: OpenAction, plan: Planned, now: Date): OpenAction | undefined {
  const { steps, complete, isWithheld, replacingSetIds } = plan;
  const isRetried =
    earlier.isNotified === true && replacingSetIds.some((id) => earlier.retriedSetIds?.includes(id));
  // Only the withheld step, or the new machine, can show whether the wait is over.
  if (isWithheld || isRetried) {
    const { absentSince: _, ...unchanged } = earlier;
    return earlier.isNotified ? unchanged : undefined;
  }
  // A plan that tries the blocked step again does not state its wait.
  const mayReturn = earlier.isNotified ? !complete : steps.length > 0;
  const { absentSince = now.toISOString() } = earlier;
  return mayReturn && now.getTime() - Date.parse(absentSince) < RETURN_MS
    ? { ...earlier, absentSince }
    : undefined;
}
