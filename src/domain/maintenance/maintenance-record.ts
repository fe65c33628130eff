/** What commands remember about the platform's work on a cluster. Stored as `clusters.maintenance`; times are ISO 8601. */
import { z } from 'zod';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { sortKeys } from '../shared/sort-keys';
import { etcdQuotaOf } from '../sizes/size-tiers';
import { namedVersion, VERSION_PARTS, type VersionPart } from '../versions/resolve-versions';
import { pickFeatures } from '../templates/feature-table';
import { pickPoolSettings } from '../templates/pool-table';
import { word, type Stored } from '../shared/stored';
import { failureOf, lowersTalos, startOfChange, TalosReturn, type Attempts } from '../versions/talos-return';

const VersionsByPart = z.partialRecord(word<VersionPart>(), z.array(z.string()));

export const MaintenanceRecord = z.object({
  upgradedFrom: VersionsByPart.optional(),
  /** The versions that the platform chose and then set back, since the tenant last changed that version. */
  takenBack: VersionsByPart.optional(),
  /** The latest return from each Talos release, oldest first. */
  talosReturns: z.array(TalosReturn).optional(),
  /** When the latest patch upgrade began. No machine is touched before there is a newer backup. */
  patchedAt: z.string().optional(),
  /** When the platform last began an upgrade that keeps to the window. Earlier requests do not exempt it. */
  upgradedAt: z.string().optional(),
  /** When a sync last asked for another Talos version or image, which begins a new attempt after a halt. */
  talosChosenAt: z.string().optional(),
  /** When someone last started the waiting work. */
  startedAt: z.string().optional(),
  /** When an operator last let blocked work ignore disruption budgets. */
  budgetsOverriddenAt: z.string().optional(),
  /** The latest request for changes that also started a config change of the platform. It counts until it is settled. */
  carried: z.object({ request: z.number(), hasTenantChange: z.boolean() }).optional(),
  /** The latest request for changes that was a tenant's change of the spec. It counts until it is settled. */
  tenantRequest: z.number().optional(),
  /** The tenant postponed the planned patch upgrades. */
  postponedUntil: z.string().optional(),
  /** The failures of earlier clusters up to this time no longer hold the cluster. */
  releasedAt: z.string().optional(),
  /** The latest time that an operator ignored the window. */
  override: z.object({ at: z.string(), reason: z.string() }).optional(),
  /** The minor versions whose end of support the tenant was told of, such as `Talos 1.12`. */
  warnedOf: z.array(z.string()).optional(),
});
export type MaintenanceRecord = Stored<typeof MaintenanceRecord>;

/** Marks an upgrade that the platform chose. */
export interface PlatformUpgrade {
  /** It is a patch release of a minor version that the cluster follows. */
  readonly isPatch: boolean;
  /** The tenant or an operator asked for it now, whatever the window. */
  readonly isImmediate: boolean;
  /** Why an operator ignores the window. */
  readonly overrideReason?: string | undefined;
  /** It sets the versions back after an upgrade of the platform was given up. */
  readonly isReset?: true;
}

/** More upgrades than this without a commit to Git would take years. */
const MOST_REMEMBERED = 50;

/** The record after a change of the spec, by the platform or else by the tenant. */
export function recordChange(
  earlier: MaintenanceRecord,
  [before, after]: readonly [ClusterSpec, ClusterSpec],
  platform: PlatformUpgrade | undefined,
  now: Date,
  attempts: Attempts = {},
): MaintenanceRecord {
  const changed = VERSION_PARTS.filter((part) => before[part] !== after[part]);
  const isNewAttempt = changed.includes('talosVersion') || changesImages(before, after);
  const record = isNewAttempt ? { ...earlier, talosChosenAt: now.toISOString() } : earlier;
  if (changed.length === 0) {
    return record;
  }
  const chosen = changed.reduce((sum, part) => recordChooser(sum, part, [before, after], platform), record);
  const next = lowersTalos(before, after)
    ? withReturn(chosen, { from: before.talosVersion, at: now.toISOString(), ...attempts })
    : chosen;
  // A Kubernetes upgrade of the platform may still be under way, and keeps its terms.
  if (platform?.isReset === true || (lowersTalos(before, after) && changed.length === 1)) {
    return next;
  }
  const { patchedAt: _patchedAt, upgradedAt: _upgradedAt, postponedUntil: _postponedUntil, ...rest } = next;
  return {
    ...rest,
    ...(platform?.isPatch === true && { patchedAt: now.toISOString() }),
    ...(platform?.isImmediate === false && { upgradedAt: now.toISOString() }),
  };
}

/** Remembers the versions that the tenant's file may name although the platform has left them. */
function recordChooser(
  record: MaintenanceRecord,
  part: VersionPart,
  [before, after]: readonly [ClusterSpec, ClusterSpec],
  platform: PlatformUpgrade | undefined,
): MaintenanceRecord {
  const { upgradedFrom, takenBack } = record;
  const adding = (versions: readonly string[] | undefined, version: string): string[] =>
    [...new Set([...(versions ?? []), version])].slice(-MOST_REMEMBERED);
  if (platform === undefined) {
    return {
      ...record,
      upgradedFrom: { ...upgradedFrom, [part]: [] },
      ...(takenBack && { takenBack: { ...takenBack, [part]: [] } }),
    };
  }
  if (platform.isReset !== true) {
    const named = adding(upgradedFrom?.[part], namedVersion(before, part));
    return { ...record, upgradedFrom: { ...upgradedFrom, [part]: named } };
  }
  const earlier = (upgradedFrom?.[part] ?? []).filter((named) => named !== namedVersion(after, part));
  return {
    ...record,
    upgradedFrom: { ...upgradedFrom, [part]: earlier },
    takenBack: { ...takenBack, [part]: adding(takenBack?.[part], before[part]) },
  };
}

function withReturn(record: MaintenanceRecord, latest: TalosReturn): MaintenanceRecord {
  const others = (record.talosReturns ?? []).filter(({ from }) => from !== latest.from);
  const earlier = record.talosReturns?.find(({ from }) => from === latest.from);
  const earlierFailure = earlier && failureOf(earlier);
  // The stored message of a halt says more than the one that outlasts a retry.
  const kept = { ...latest, ...(earlierFailure !== undefined && { earlierFailure }) };
  return { ...record, talosReturns: [...others, kept].slice(-MOST_REMEMBERED) };
}

/** Reasons of the condition ConfigUpToDate with which machines still get a config change. */
const PENDING = ['OutsideWindow', 'DisruptionBudget', 'Applying', 'WaitingForReboot', 'Rebooting'];

interface RequestState {
  readonly requestedChanges: number;
  readonly settledChanges: number;
  readonly conditions: readonly { readonly type: string; readonly reason: string }[];
}

/** The record after someone asks for changes at once. A pending config that nobody had asked for is the platform's. */
export function recordRequest(
  earlier: MaintenanceRecord,
  { requestedChanges, settledChanges, conditions }: RequestState,
  isTenantChange: boolean,
): MaintenanceRecord {
  const record = isTenantChange ? { ...earlier, tenantRequest: requestedChanges + 1 } : earlier;
  const open = carriedConfigOf(record, settledChanges);
  const isPending = conditions.some(
    ({ type, reason }) => type === 'ConfigUpToDate' && PENDING.includes(reason),
  );
  if (open === undefined && !(isPending && requestedChanges === settledChanges)) {
    return record;
  }
  const hasTenantChange = isTenantChange || open?.hasTenantChange === true;
  return { ...record, carried: { request: requestedChanges + 1, hasTenantChange } };
}

export const carriedConfigOf = (
  { carried }: MaintenanceRecord,
  settledChanges: number,
): MaintenanceRecord['carried'] =>
  carried !== undefined && carried.request > settledChanges ? carried : undefined;

export const hasOpenTenantChange = (
  { tenantRequest = 0 }: MaintenanceRecord,
  settledChanges: number,
): boolean => tenantRequest > settledChanges;

/** The versions in the spec that the platform chose. */
export const platformVersionsOf = ({ upgradedFrom }: MaintenanceRecord): VersionPart[] =>
  VERSION_PARTS.filter((part) => (upgradedFrom?.[part] ?? []).length > 0);

/** The parts of a spec that decide what runs on the machines that exist. */
function machineInputs(spec: ClusterSpec, other: ClusterSpec): string {
  const features = pickFeatures(spec.features, ({ changes }) => changes !== 'nothing');
  const ofSet = (set: ClusterSpec['controlPlane']): object => ({
    name: set.name,
    patches: set.patches,
    systemExtensions: set.systemExtensions,
    kernelArgs: set.kernelArgs,
    ...pickPoolSettings(set, ({ changes }) => changes === 'machines'),
  });
  const { talosVersion, kubernetesVersion, patches, systemExtensions, kernelArgs, controlPlane, workers } =
    spec;
  return JSON.stringify(
    sortKeys({
      talosVersion,
      kubernetesVersion,
      features,
      patches,
      systemExtensions,
      kernelArgs,
      controlPlane: { ...ofSet(controlPlane), etcdQuota: etcdQuotaOf(controlPlane.source) },
      workers: workers.filter(({ name }) => other.workers.some((set) => set.name === name)).map(ofSet),
      machines: spec.machines.map(({ labels: _labels, annotations: _annotations, ...machine }) => machine),
    }),
  );
}

/**
 * Whether a change of the spec upgrades or reconfigures machines. They then get the platform's pending changes too,
 * because a machine has only one config.
 */
export const changesMachines = (before: ClusterSpec, after: ClusterSpec): boolean =>
  machineInputs(startOfChange(before, after), after) !== machineInputs(after, before);

/** Whether a change of the spec gives existing machines another image. */
export const changesImages = (before: ClusterSpec, after: ClusterSpec): boolean =>
  imageInputs(before, after) !== imageInputs(after, before);

function imageInputs(spec: ClusterSpec, other: ClusterSpec): string {
  const workers = spec.workers.filter(({ name }) => other.workers.some((set) => set.name === name));
  const imageOf = ({
    systemExtensions,
    kernelArgs,
  }: Pick<ClusterSpec, 'systemExtensions' | 'kernelArgs'>): object => ({
    systemExtensions,
    kernelArgs,
  });
  const machines = spec.machines.filter((one) => (one.systemExtensions ?? one.kernelArgs) !== undefined);
  return JSON.stringify([
    [spec, spec.controlPlane].map(imageOf),
    sortKeys(Object.fromEntries(workers.map((set) => [set.name, imageOf(set)]))),
    sortKeys(Object.fromEntries(machines.map((machine) => [machine.machineId, imageOf(machine)]))),
  ]);
}
