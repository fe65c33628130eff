import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { protectionAfterSync } from '../../domain/clusters/deletion-protection';
import { describeFate } from '../../domain/preview/given-up-upgrade';
import { describeOrderChange } from '../../domain/clusters/upgrade-order';
import { immediateStart } from '../../domain/preview/immediate-start';
import type { RunningMachine } from '../../domain/preview/leaving-machines';
import { listConsequences, withRunningCounts } from '../../domain/preview/list-consequences';
import { NO_PENDING_REMOVALS, pendingConsequences } from '../../domain/preview/pending-removals';
import {
  listUpgradeActions,
  withActions,
  type GroupWithAction,
  type PreviewedChange,
  type UpgradeAction,
} from '../../domain/preview/machine-actions';
import type { ConfigGroup } from '../../domain/preview/preview-configs';
import { renewalFirst } from '../../domain/preview/renewal-first';
import type { Effect } from '../../domain/shared/effect';
import { DomainError } from '../../domain/shared/errors';
import { startOfChange } from '../../domain/versions/talos-return';
import type { ClusterRow } from '../clusters/cluster-rows';
import type { TemplateReview } from './ports/template-compiler';
import type { SyncPlan } from './sync-plan';
import { warnOfHolds } from './warn-of-holds';
import type { Consequence } from '../../domain/shared/consequence';
import { describeLifetime } from '../../domain/preview/describe-lifetime';
import { describeBudgets } from '../../domain/preview/describe-budgets';

export interface SyncPreview {
  /** What the template sync would do; absent if it would be refused. */
  readonly plan: SyncPlan | undefined;
  /** Why the template sync would be refused, with the errors in the template. */
  readonly refusal: DomainError | undefined;
  readonly spec: ClusterSpec;
  /** Whether a cluster with the template's name exists. */
  readonly exists: boolean;
  readonly isFormatOnly: boolean;
  readonly groups: readonly GroupWithAction[];
  /** By machine name. */
  readonly upgradeActions: ReadonlyMap<string, UpgradeAction>;
  readonly consequences: readonly Consequence[];
  /** What the sync needs consent for. */
  readonly effects: readonly Effect[];
}

/** Previews a template sync. A refused change gets a diff too, because that helps to explain the refusal. */
export function previewSync(
  {
    spec,
    existing,
    review: { groups: ofTemplate, objects, isFormatOnly },
  }: { spec: ClusterSpec; existing: ClusterRow | undefined; review: TemplateReview },
  outcome: SyncPlan | DomainError,
  running: readonly RunningMachine[],
  upgradesInPlace: boolean,
): Omit<SyncPreview, 'effects'> {
  const refused = outcome instanceof DomainError;
  const plan = refused ? undefined : outcome;
  const removals = plan?.removals ?? NO_PENDING_REMOVALS;
  const machines = running.map((one) => ({ ...one, isWantedAgain: removals.withdrawn.includes(one.name) }));
  const groups = withRunningCounts(spec, ofTemplate, machines);
  const fate = plan?.upgradeFate;
  const before = existing && (refused ? existing.spec : startOfChange(existing.spec, spec));
  const traits = {
    hiddenNodes: existing?.hiddenNodes,
    upgradesInPlace,
    isGivenUp: fate === 'stays-given-up',
  };
  const change = before && { before, after: spec, machines, ...traits };
  const actions = actionsOf(change, groups);
  return {
    spec,
    exists: existing !== undefined,
    plan,
    refusal: refused ? outcome : undefined,
    isFormatOnly: isFormatOnly && keepsProtection(plan),
    ...actions,
    consequences: [
      ...pendingConsequences(removals),
      ...(existing ? describeFate(fate, existing.spec, spec) : []),
      ...renewalFirst(change, actions.groups),
      ...listConsequences(before, spec, groups, machines, traits),
      ...describeBudgets(change, actions.groups, isRotating(existing)),
      ...objects,
      ...describeLifetime(existing, spec),
      ...describeOrderChange(before, spec),
      ...(refused ? [] : outcome.addresses.consequences),
      ...(existing && warnOfHolds(existing).length === 0
        ? immediateStart(existing.spec, spec, actions.groups)
        : []),
    ],
  };
}

const isRotating = (cluster: ClusterRow | undefined): boolean => Boolean(cluster?.caRotation);

const keepsProtection = (plan: SyncPlan | undefined): boolean =>
  plan?.action === 'update' &&
  protectionAfterSync(plan.existing, plan.spec) === plan.existing?.deletionProtection;

/** `change` is undefined for a new cluster. */
function actionsOf(
  change: PreviewedChange | undefined,
  groups: readonly ConfigGroup[],
): Pick<SyncPreview, 'groups' | 'upgradeActions'> {
  return change === undefined
    ? {
        groups: groups.map((group) => ({
          ...group,
          action: group.effect,
          skipped: [],
          added: group.machines,
        })),
        upgradeActions: new Map(),
      }
    : { groups: withActions(change, groups), upgradeActions: listUpgradeActions(change) };
}

/** Throws if the previewed sync would be refused, so that a dry run fails as the real sync would. */
export function unlessRefused(preview: SyncPreview): SyncPreview {
  if (preview.refusal !== undefined) {
    throw preview.refusal;
  }
  return preview;
}
