/** Syncs with a release or a patch that breaks control-plane machines, and their correction. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import type { StuckObject } from '../../../src/domain/planner/model/cluster-plan';
import { compareVersions } from '../../../src/domain/versions/parse-version';
import type { IncidentTarget, LivingCluster } from '../incident-target';
import {
  badPatch,
  badRelease,
  breakageOfConfig,
  breakageOfRelease,
  BREAKAGES,
  fixedRelease,
  type Breakage,
} from '../universe/breakages';
import type { World } from '../universe/world';
import { isWithdrawn } from './withdrawn-releases';

export const withBadRelease = (spec: ClusterSpec, breakage: Breakage): ClusterSpec => ({
  ...spec,
  talosVersion: badRelease(spec.talosVersion, breakage),
});

export const withBadPatch = (spec: ClusterSpec, breakage: Breakage): ClusterSpec => ({
  ...spec,
  controlPlane: { ...spec.controlPlane, patches: [badPatch(breakage)] },
});

/** A cluster that has never worked has nothing to keep, so it gets no bad change. */
const syncing =
  (spoil: typeof withBadPatch, breakages: readonly Breakage[] = BREAKAGES) =>
  async ({ world, orders }: IncidentTarget, { tenant, name }: LivingCluster, luck: number): Promise<void> => {
    const breakage = breakages[Math.floor(luck * breakages.length)] ?? 'boot';
    const where = { clusterName: name, kind: 'create', state: 'Succeeded' };
    if (world.database.table('operation').find({ where }).length > 0) {
      await orders.change(tenant, name, (spec) => spoil(spec, breakage));
    }
  };

export const syncBadRelease = syncing(withBadRelease);
export const syncBadPatch = syncing(withBadPatch);
export const syncLeaderRelease = syncing(withBadRelease, ['leader']);
export const syncLeaderPatch = syncing(withBadPatch, ['leader']);

/** The template's release if it is bad, or a bad one that a member keeps although the template went back. */
function findBadRelease(world: World, name: string, { talosVersion }: ClusterSpec): string | undefined {
  const clusterId = world.clusterNamed(name)?.['id'];
  const ahead = world.center.machines
    .filter((m) => m.exists && m.clusterId === clusterId && m.isControlPlane)
    .map((m) => m.talosVersion)
    .filter((version) => compareVersions(version, talosVersion) > 0);
  return [...ahead, talosVersion].find((version) => breakageOfRelease(version) !== undefined);
}

export function hasBadChange(world: World, { name }: LivingCluster): boolean {
  const cluster = world.clusterNamed(name);
  if (cluster?.['deleteRequestedAt'] !== null) {
    return false;
  }
  const spec = cluster['spec'] as ClusterSpec;
  return (
    findBadRelease(world, name, spec) !== undefined ||
    spec.controlPlane.patches.some(({ content }) => breakageOfConfig(content) !== undefined)
  );
}

/** Whether the cluster's status asks the tenant or an operator to act, or one of them has given the release up. */
export function isKnownToPeople(world: World, { name }: LivingCluster): boolean {
  const { stuck = [], upgradeHold, spec } = world.clusterNamed(name) ?? {};
  return (
    (stuck as readonly StuckObject[]).some(({ actor }) => actor === 'tenant' || actor === 'platform') ||
    (upgradeHold as { kind: string } | null)?.kind === 'aborted' ||
    isWithdrawn(world, (spec as ClusterSpec).talosVersion)
  );
}

export function correctBadChange(
  { world, orders }: IncidentTarget,
  { tenant, name }: LivingCluster,
): Promise<void> {
  world.note('--', 'corrected sync', name);
  return orders.change(tenant, name, (spec) => {
    const bad = findBadRelease(world, name, spec);
    return {
      ...spec,
      talosVersion: bad === undefined ? spec.talosVersion : fixedRelease(bad),
      controlPlane: { ...spec.controlPlane, patches: [] },
    };
  });
}

export const brokenMembers = ({ center }: World): string[] =>
  center.machines
    .filter((m) => m.exists && m.isControlPlane && breakageOfRelease(m.talosVersion) !== undefined)
    .map(({ ref, talosVersion }) => `${ref} still runs Talos ${talosVersion}`);
