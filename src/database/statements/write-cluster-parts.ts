import { firstTargetOf, turnoverAfterSync, type StoredPool, Turnover } from '../../domain/clusters/turnover';
import { DEFERRALS, STOPS } from '../../domain/planner/status/condition-queries';
import { StoredVerdict } from '../../domain/planner/model/verdict';
import type { SetTargets } from '../../domain/clusters/autoscale-range';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { replicasAfterSync, type MachineSetDraft } from '../../domain/clusters/list-machine-sets';
import type { TenantPatchDraft } from '../../domain/clusters/list-tenant-patches';
import { configFeaturesOf } from '../../domain/templates/config-features';
import { type Condition, Conditions } from '../../domain/shared/condition';
import type { TenantTx } from '../tenant-unit-of-work';
import type { Prisma } from '../../generated/prisma/client';
import { newId } from '../../platform/ids';
import { clientOf } from '../prisma/prisma-tenant-unit-of-work';
import { json, readNullable, readColumn } from './json-columns';
import type { BlockedDrain } from '../../domain/planner/model/stored/rollout';

type SetIds = ReadonlyMap<string, string>;

/** The autoscaler changes a target only with the cluster's row lock, which a sync holds. */
export async function readSetTargets(tx: TenantTx, clusterId: string): Promise<SetTargets> {
  const sets = await clientOf(tx).machineSet.findMany({
    where: { clusterId },
    select: { name: true, replicas: true },
  });
  return new Map(sets.map(({ name, replicas }) => [name, replicas]));
}

/**
 * Stores a template's machine sets. A set keeps its ID as long as its name stays. A set removed from the template is
 * scaled to zero, and the reconciler deletes it after its last machine.
 */
export async function writeMachineSets(
  tx: TenantTx,
  clusterId: string,
  sets: readonly MachineSetDraft[],
  removeFirst?: readonly string[],
): Promise<SetIds> {
  const client = clientOf(tx);
  const stored = await readPools(tx, clusterId);
  const turnovers = turnoverAfterSync(stored, sets, removeFirst);
  const kept = new Set(sets.map(({ name }) => name));
  for (const { name } of stored.filter((pool) => !kept.has(pool.name))) {
    const data = { replicas: 0, source: {}, turnover: json(turnovers.get(name)), version: { increment: 1 } };
    await client.machineSet.updateMany({ where: { clusterId, name }, data });
  }
  const ids = new Map<string, string>();
  const targets = await readSetTargets(tx, clusterId);
  const firstTarget = firstTargetOf(stored, sets);
  for (const set of sets) {
    const { name, role, sourceKind, source, drainTimeoutSeconds = null } = set;
    const replicas = replicasAfterSync(set, targets.get(name) ?? firstTarget);
    const fields = {
      role,
      sourceKind,
      source: source as object,
      replicas,
      drainTimeoutSeconds,
      turnover: json(turnovers.get(name) ?? {}),
    };
    const row = await client.machineSet.upsert({
      where: { tenantId_clusterId_name: { tenantId: tx.tenantId, clusterId, name } },
      create: { id: newId(), tenantId: tx.tenantId, clusterId, name, ...fields },
      update: { ...fields, version: { increment: 1 } },
      select: { id: true },
    });
    ids.set(name, row.id);
  }
  return ids;
}

async function readPools(tx: TenantTx, clusterId: string): Promise<StoredPool[]> {
  const client = clientOf(tx);
  const sets = await client.machineSet.findMany({ where: { clusterId, role: 'worker' } });
  const machines =
    sets.length === 0
      ? []
      : await client.clusterMachine.findMany({
          where: { clusterId, role: 'worker' },
          select: { id: true, name: true, setName: true, state: true, ready: true },
        });
  return sets.map(({ name, replicas, source, turnover }) => ({
    name,
    replicas,
    source: source as StoredPool['source'],
    turnover: readNullable({ turnover }, 'turnover', Turnover) ?? {},
    machines: machines.filter(({ setName, state }) => setName === name && state !== 'Deleting'),
    isEmptying: machines.some(({ setName, state }) => setName === name && state === 'Deleting'),
  }));
}

/**
 * Replaces a cluster's patches that come from its tenant, but not those of providers or the platform. A pool that left the
 * template keeps its own, because its workers run on until it is their turn. So does a worker that is no longer listed.
 */
export async function writeTenantPatches(
  tx: TenantTx,
  clusterId: string,
  setIds: SetIds,
  patches: readonly TenantPatchDraft[],
): Promise<void> {
  const client = clientOf(tx);
  const kept = await readUnlistedWorkersPatches(tx, clusterId, patches);
  await client.configPatch.deleteMany({
    where: {
      id: { notIn: kept },
      clusterId,
      origin: 'tenant',
      OR: [{ machineSetId: null }, { machineSetId: { in: [...setIds.values()] } }],
    },
  });
  // A patch for all workers has a row in each pool, but its text is sent once.
  const texts = new Map(
    [...new Set(patches.map(({ content }) => content))].map((text, index) => [text, index + 1]),
  );
  const rows = patches.map(({ setName, machineId, name, weight, content }) => ({
    id: newId(),
    set_id: setName === undefined ? undefined : setIds.get(setName),
    machine_id: machineId,
    name,
    weight,
    place: texts.get(content),
  }));
  // Prisma's createMany compiles every row on the event loop, which takes seconds for thousands of them.
  await client.$executeRaw`
    INSERT INTO config_patches (id, tenant_id, cluster_id, machine_set_id, machine_id, name, weight, origin, content)
    SELECT id, ${tx.tenantId}::uuid, ${clusterId}::uuid, set_id, machine_id, name, weight, 'tenant', content
    FROM json_to_recordset(${JSON.stringify(rows)}::json) r (id uuid, set_id uuid, machine_id uuid, name text, weight int, place int)
    JOIN json_array_elements_text(${JSON.stringify([...texts.keys()])}::json) WITH ORDINALITY t (content, place) USING (place)`;
}

/** A leaving worker still gets configs, and may have its address from a patch. Returns the IDs of such patches. */
async function readUnlistedWorkersPatches(
  tx: TenantTx,
  clusterId: string,
  next: readonly TenantPatchDraft[],
): Promise<string[]> {
  const client = clientOf(tx);
  const stored = await client.configPatch.findMany({
    where: { clusterId, origin: 'tenant', machineId: { not: null } },
    select: { id: true, machineId: true },
  });
  const patched = new Set<string | null | undefined>(next.map(({ machineId }) => machineId));
  const dropped = stored.filter(({ machineId }) => !patched.has(machineId));
  if (dropped.length === 0) {
    return [];
  }
  const pools = await client.machineSet.findMany({ where: { clusterId, role: 'worker' } });
  const listed = pools.flatMap(({ source }) => (source as { machineIds?: string[] }).machineIds ?? []);
  const unlisted = await client.machine.findMany({
    where: { clusterId, machineSetId: { in: pools.map(({ id }) => id) }, id: { notIn: listed } },
    select: { id: true },
  });
  return dropped.filter(({ machineId }) => unlisted.some(({ id }) => id === machineId)).map(({ id }) => id);
}

/**
 * Saves a cluster's current patches and features for rollbacks, if every machine has applied them and they work. Call it once new
 * patches work, and before the template or the platform's config changes.
 */
export async function keepGoodPatches(client: Prisma.TransactionClient, id: string): Promise<void> {
  const found = await client.cluster.findUnique({
    where: { id },
    select: {
      generation: true,
      observedGeneration: true,
      conditions: true,
      configRevision: true,
      blockedDrain: true,
      goodPatches: true,
      takesBackSince: true,
      verdict: true,
      spec: true,
      konnectivityDefault: true,
    },
  });
  if (found === null) {
    return;
  }
  const {
    generation,
    observedGeneration,
    conditions,
    configRevision,
    blockedDrain,
    goodPatches,
    takesBackSince,
    verdict,
    ...cluster
  } = found;
  const isTenantWaiting = (blockedDrain as Pick<BlockedDrain, 'holdsTenantChange'> | null)?.holdsTenantChange;
  const held = isTenantWaiting ? [] : ['Locked', ...DEFERRALS];
  // Patches that were synced after the control plane was lost have run nowhere.
  const isUntried = ({ reason }: Condition): boolean => reason === 'NoControlPlane' && goodPatches !== null;
  const isApplied = readColumn({ conditions }, 'conditions', Conditions).some(
    (c) => c.type === 'ConfigUpToDate' && !isUntried(c) && (c.status === 'True' || held.includes(c.reason)),
  );
  // A machine that awaits its Talos upgrade gets no config. None awaits one that is given up.
  const settled = [...held, 'VersionAhead', ...(takesBackSince === null ? [] : STOPS)];
  const isUpgrading = readColumn({ conditions }, 'conditions', Conditions).some(
    (c) => c.type === 'TalosUpToDate' && c.status === 'False' && !settled.includes(c.reason),
  );
  const isFailing = readNullable({ verdict }, 'verdict', StoredVerdict)?.failsWithConfig === true;
  if (isApplied && !isUpgrading && observedGeneration === generation && !isFailing) {
    const patches = await client.configPatch.findMany({
      where: { clusterId: id, origin: 'tenant' },
      orderBy: [{ weight: 'asc' }, { id: 'asc' }],
    });
    const features = configFeaturesOf({ ...cluster, spec: cluster.spec as unknown as ClusterSpec });
    // A caller without the cluster's lock may have read the patches of a newer template.
    await client.cluster.updateMany({
      where: { id, generation },
      data: { goodPatches: json(patches), goodFeatures: json(features), goodConfigRevision: configRevision },
    });
  }
}
