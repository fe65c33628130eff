/** Gives each machine, and each group of machines, the one action that a change means for it. */
import { rangeOf } from '../clusters/autoscale-range';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { listMachineSets } from '../clusters/list-machine-sets';
import { findReplacementObstacle, isPatchUpgrade } from '../clusters/upgrade-by-replacement';
import type { MarkKind } from '../machines/machine-marks';
import { readVersion, sameVersion } from '../versions/parse-version';
import { hasOwnImage, listImageChanges, type ImageChange } from '../schematic/list-image-changes';
import type { ConfigEffect, ConfigGroup } from './preview-configs';

/** Without its versions, a machine is taken to run those of the stored spec. */
export interface PreviewedMachine {
  readonly id?: string;
  readonly name: string;
  readonly setName: string;
  readonly state: string;
  readonly talosVersion?: string | null;
  readonly kubernetesVersion?: string | null;
  readonly conditions?: readonly { readonly reason: string }[];
  readonly marks?: readonly { readonly kind: MarkKind }[];
}

export interface PreviewedChange {
  readonly before: ClusterSpec;
  readonly after: ClusterSpec;
  readonly machines: readonly PreviewedMachine[];
  readonly hiddenNodes?: boolean | undefined;
  /** The operator has turned upgrades by replacement off. */
  readonly upgradesInPlace?: boolean;
  /** The Talos upgrade stays given up, so no machine gets another release or image. */
  readonly isGivenUp?: boolean;
}

export const UPGRADE_ACTIONS = ['replace', 'reboot', 'restart-components', 'skip', 'none'] as const;
export type UpgradeAction = (typeof UPGRADE_ACTIONS)[number];

export interface GroupWithAction extends ConfigGroup {
  /** `effect` is that of the config alone. This includes the upgrade that comes with it. */
  readonly action: ConfigEffect | 'replace' | 'skip';
  /** The locked machines that the change leaves out. If it leaves out all, the action is `skip`. */
  readonly skipped: readonly string[];
  /** How many of its machines are new, and so start with the changed config. */
  readonly added: number;
}

export const hasMark = (machine: PreviewedMachine, kind: MarkKind): boolean =>
  machine.marks?.some((mark) => mark.kind === kind) === true;

export const isLocked = ({ machines }: ClusterSpec, machine: PreviewedMachine): boolean =>
  hasMark(machine, 'lock') || machines.some(({ machineId, locked }) => locked && machineId === machine.id);

type Part = 'talosVersion' | 'kubernetesVersion';

/** In these states, a machine reports the version of its boot medium or of another cluster, which no upgrade changes. */
const NOT_INSTALLED = ['AwaitingConfig', 'Installing', 'Foreign'];

/** A machine reports its own versions, so they can be any text. */
function installedVersion(machine: PreviewedMachine, part: Part): string | undefined {
  const version = machine[part];
  const isReadable = typeof version === 'string' && readVersion(version) !== undefined;
  return isReadable && !NOT_INSTALLED.includes(machine.state) ? version : undefined;
}

/** Whether a new machine brings the Talos release. Its room, backup and volumes are known only when its turn comes. */
export function replacesControlPlane({ before, after, machines, upgradesInPlace }: PreviewedChange): boolean {
  const own = machines.filter(
    ({ setName, state }) => setName === after.controlPlane.name && state !== 'Deleting',
  );
  const versions = own.flatMap((machine) => installedVersion(machine, 'talosVersion') ?? []);
  const from = versions.find((version) => !sameVersion(version, after.talosVersion)) ?? before.talosVersion;
  const isProtected = own.some((machine) => hasMark(machine, 'lock') || hasMark(machine, 'keep'));
  const allows = (spec: ClusterSpec): boolean => {
    const [controlPlane] = listMachineSets(spec);
    return (
      findReplacementObstacle({ controlPlane, features: after.features, upgradesInPlace, isProtected }) ===
      undefined
    );
  };
  // A resize can come before or after the upgrade.
  return allows(before) && allows(after) && isPatchUpgrade(from, after.talosVersion);
}

/** What the upgrade to the versions of `after` does to each machine, by name. */
export function listUpgradeActions(change: PreviewedChange): ReadonlyMap<string, UpgradeAction> {
  const { before, after, machines } = change;
  const isReplaced = replacesControlPlane(change);
  const actionOf = (machine: PreviewedMachine): UpgradeAction => {
    const has = (part: Part): boolean =>
      (part === 'talosVersion' && change.isGivenUp === true) ||
      sameVersion(installedVersion(machine, part) ?? before[part], after[part]);
    if (machine.state === 'Deleting' || (has('talosVersion') && has('kubernetesVersion'))) {
      return 'none';
    }
    if (isLocked(after, machine)) {
      return 'skip';
    }
    if (has('talosVersion')) {
      return 'restart-components';
    }
    return isReplaced && machine.setName === after.controlPlane.name ? 'replace' : 'reboot';
  };
  return new Map(machines.map((machine) => [machine.name, actionOf(machine)]));
}

export const listNewImages = ({ before, after, isGivenUp }: PreviewedChange): readonly ImageChange[] =>
  isGivenUp === true ? [] : listImageChanges(before, after);

export function withActions(change: PreviewedChange, groups: readonly ConfigGroup[]): GroupWithAction[] {
  const { before, after } = change;
  const isUpgrade = !sameVersion(before.talosVersion, after.talosVersion);
  const isReplaced = isUpgrade && replacesControlPlane(change);
  const reimaged = new Set(listNewImages(change).map(({ machine, machineSet }) => machine ?? machineSet));
  const ownImages = new Set(after.machines.filter(hasOwnImage).map(({ machineId }) => machineId));
  const actionOf = ({ effect, role, machine, machineSet }: ConfigGroup): GroupWithAction['action'] => {
    if (effect === 'install' || effect === 'remove') {
      return effect;
    }
    if (isReplaced && role === 'control-plane') {
      return 'replace';
    }
    const imageOwner = machine !== undefined && ownImages.has(machine) ? machine : machineSet;
    return isUpgrade || reimaged.has(imageOwner) ? 'reboot' : effect;
  };
  const locked = change.machines.filter((one) => one.state !== 'Deleting' && isLocked(after, one));
  return groups.map((group) => {
    const added = countAdded(change, group, groups);
    const action = added > 0 && added === group.machines ? 'install' : actionOf(group);
    const isChanged = action === 'live' || action === 'reboot';
    const skipped = isChanged ? locked.filter((one) => groupOf(one, groups) === group) : [];
    const areAllSkipped = skipped.length > 0 && skipped.length >= group.machines - added;
    const names = skipped.map(({ name }) => name);
    return { ...group, action: areAllSkipped ? 'skip' : action, skipped: names, added };
  });
}

function countAdded(
  { before, after, machines }: PreviewedChange,
  group: ConfigGroup,
  groups: readonly ConfigGroup[],
): number {
  const [old, next] = [before, after].map((spec) =>
    listMachineSets(spec).find(({ name }) => name === group.machineSet),
  );
  if (old === undefined || next === undefined) {
    return group.machines;
  }
  if (next.source.kind === 'machines') {
    const known = new Set(old.source.kind === 'machines' ? old.source.machineIds : []);
    const added = next.source.machineIds.filter((id) => !known.has(id));
    return added.filter((id) => groupOf({ id, setName: next.name }, groups) === group).length;
  }
  const running = machines.filter(({ setName, state }) => setName === old.name && state !== 'Deleting');
  return Math.max(0, group.machines - (rangeOf(old.source) === undefined ? old.replicas : running.length));
}

function groupOf(
  { id, setName }: Pick<PreviewedMachine, 'id' | 'setName'>,
  groups: readonly ConfigGroup[],
): ConfigGroup | undefined {
  const ofSet = groups.filter(({ machineSet }) => machineSet === setName);
  return (
    ofSet.find(({ machine }) => machine !== undefined && machine === id) ??
    ofSet.find(({ machine }) => machine === undefined)
  );
}
