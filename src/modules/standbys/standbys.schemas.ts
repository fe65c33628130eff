import { z } from 'zod';
import { inPhase, type Inventory } from '../../domain/standbys/plan-pools';
import { DEFAULT_PROVIDER } from '../../domain/templates/read/read-managed';
import { resourcesOf } from '../../domain/sizes/size-tiers';
import { Bytes, Count, Name, PathName } from '../../platform/http/names';
import { ADD_ONLY_HEADER } from '../../platform/http/if-match';
import { declareRoute } from '../../platform/http/route';
import { ForceEndBody } from '../clusters/machines/machine-control.schemas';
import type { PoolRow } from '../templates/standbys/standby.repository';

const Version = z.strictObject({
  version: z.string(),
  chosen: z
    .string()
    .nullable()
    .describe('The version or minor version that identifies the pool; null for the default.'),
});

const PoolView = z
  .strictObject({
    size: z.string(),
    provider: z.string(),
    talos: Version,
    kubernetes: Version,
    count: Count.describe('How many standbys the pool keeps.'),
    ready: Count,
    building: Count,
    hits: Count.describe('Syncs that claimed a standby.'),
    misses: Count.describe('Syncs that fitted the pool, but found no Ready standby.'),
    idle: z
      .strictObject({ machines: Count, cpus: Count, memoryBytes: Bytes, diskBytes: Bytes })
      .describe("The resources of the pool's standbys."),
    problem: z.string().nullable().describe('Why the pool cannot have standbys.'),
  })
  .meta({ id: 'StandbyPool' });

const PoolsView = z
  .strictObject({
    items: z.array(PoolView),
    retiring: Count.describe('Standbys that left their pool and are not deleted yet.'),
    held: Count.describe('Standbys on hold after a restore of the database. A tenant may be using them.'),
  })
  .meta({ id: 'StandbyPools' });

function presentPool(pool: Inventory<PoolRow>['pools'][number]): z.output<typeof PoolView> {
  const { size, provider, spec, count, members, hits, misses, problem } = pool;
  const { source } = spec.controlPlane;
  const resources = source.kind === 'managed' ? resourcesOf(source) : undefined;
  const machines = members.length * (resources?.machines ?? 0);
  const { cpus = 0, memoryBytes = 0, diskBytes = 0 } = resources?.shape ?? {};
  return {
    size,
    provider,
    count,
    hits,
    misses,
    problem,
    talos: { version: spec.talosVersion, chosen: pool.talosVersion || null },
    kubernetes: { version: spec.kubernetesVersion, chosen: pool.kubernetesVersion || null },
    ready: inPhase(members, 'Ready').length,
    building: inPhase(members, 'Building').length,
    idle: {
      machines,
      cpus: machines * cpus,
      memoryBytes: machines * memoryBytes,
      diskBytes: machines * diskBytes,
    },
  };
}

export function presentPools({ pools, others }: Inventory<PoolRow>): z.output<typeof PoolsView> {
  const held = inPhase(others, 'Held').length;
  return { items: pools.map(presentPool), retiring: others.length - held, held };
}

const ChosenVersion = z
  .string()
  .regex(
    /^v?\d{1,4}\.\d{1,4}(\.\d{1,4})?$/,
    'must be a version such as 1.13.9, or a minor version such as 1.13',
  )
  .transform((text) => text.replace(/^v/, ''))
  .optional();

const base = { tag: 'Fleet', status: 200, response: PoolsView } as const;

export const listStandbyPools = declareRoute({
  ...base,
  id: 'listStandbyPools',
  method: 'GET',
  path: 'standby-pools',
  summary: 'Operators only: lists the pools of standby control planes',
  access: { resource: 'standby-pool', verb: 'list' },
});

export const setStandbyPool = declareRoute({
  ...base,
  id: 'setStandbyPool',
  method: 'POST',
  path: 'standby-pools:set',
  summary: 'Operators only: sets how many standby control planes to keep',
  description:
    'The size, provider and versions identify the pool. A version that is left out follows the default for new clusters, and a minor version follows its patch releases.',
  access: { resource: 'standby-pool', verb: 'write' },
  headers: ADD_ONLY_HEADER,
  body: z.strictObject({
    size: Name,
    provider: Name.default(DEFAULT_PROVIDER),
    talosVersion: ChosenVersion,
    kubernetesVersion: ChosenVersion,
    count: z.int().min(0).max(100).describe('0 removes the pool and deletes its standbys.'),
  }),
});

export const forceEndStandby = declareRoute({
  ...base,
  id: 'forceEndStandbyMachine',
  method: 'POST',
  path: 'standby-pools:force-end',
  summary: "Operators only: stops waiting for a provider to destroy a standby's machine",
  description:
    'Only for a machine of a standby that is listed as stuck and forceable. The machine may still exist.',
  access: { resource: 'standby-pool', verb: 'write' },
  body: ForceEndBody.extend({ standby: PathName, machine: PathName }),
});
