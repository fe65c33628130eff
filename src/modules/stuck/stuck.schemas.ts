import { z } from 'zod';
import { OPERATOR_COMMANDS } from '../../domain/planner/status/advised-commands';
import { platformActs, readAsOperator, readAsTenant } from '../../domain/planner/status/remedies';
import { TenantParams, Time, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { StoredStuck } from '../clusters/cluster-rows';
import { RemedyFields, Cause } from '../clusters/remedy.schemas';
import type { StuckCluster, UnownedMachine } from './stuck.repository';

const fields = {
  kind: z.string().describe('Cluster, Machine or MachineRequest; more kinds may be added.'),
  name: z.string(),
  cause: Cause,
  waitsFor: z.string(),
  since: Time,
  message: z.string(),
  ...RemedyFields,
  forceable: z.boolean().describe('Removal can be forced with machines/{name}:force-end.'),
};

export const StuckView = z.strictObject({ cluster: z.string(), ...fields }).meta({ id: 'StuckObject' });
export const StuckAnywhereView = z
  .strictObject({
    tenant: z.string().nullable(),
    cluster: z.string().nullable(),
    managed: z.boolean().describe('The platform runs it, so no support session is needed.'),
    ...fields,
  })
  .meta({ id: 'StuckAnywhere' });

const present = (
  row: StoredStuck,
): Omit<z.output<typeof StuckView>, 'cluster' | keyof typeof RemedyFields> => {
  const { kind, name, cause, waitsFor, since, message, forceable } = row;
  return { kind, name, cause, waitsFor, since, message, forceable };
};

export const presentStuck = (
  cluster: string,
  row: StoredStuck,
  mayAct: boolean,
): z.output<typeof StuckView> => ({ cluster, ...present(row), ...readAsTenant(row, mayAct) });

export const presentStuckAnywhere = (
  { tenantName: tenant, clusterName: cluster, managed, tenantMachines, isSuspended }: StuckCluster,
  row: StoredStuck,
): z.output<typeof StuckAnywhereView> => ({
  tenant,
  cluster,
  managed: row.ofPlatform ?? (managed && !tenantMachines.includes(row.name)),
  ...present(row),
  ...readAsOperator(row, tenant, isSuspended),
});

/** A standby is replaced and never repaired, so only a machine that cannot be deleted needs an operator. */
export const presentStuckStandby = ({
  tenantName,
  clusterName,
  isSuspended,
  stuck,
}: StuckCluster): z.output<typeof StuckAnywhereView>[] =>
  stuck
    .filter(({ forceable }) => forceable)
    .map((row) => ({
      tenant: null,
      cluster: null,
      managed: false,
      ...present(row),
      ...readAsOperator(
        platformActs(
          'The machine belongs to a standby. To stop waiting:',
          OPERATOR_COMMANDS.forceDeleteStandby(clusterName, row.name),
        ),
        tenantName,
        isSuspended,
      ),
    }));

function describeUnowned({ providerName, isWiped }: UnownedMachine): string {
  if (isWiped === null) {
    return `the machine exists at provider ${providerName}, but no cluster requested it`;
  }
  const disk = isWiped ? 'it has been wiped' : "it may still hold its cluster's secrets";
  return `the machine was removed, but still runs at provider ${providerName}; ${disk}`;
}

export const presentUnowned = (machine: UnownedMachine): z.output<typeof StuckAnywhereView> => ({
  tenant: null,
  cluster: null,
  managed: false,
  kind: 'Machine',
  name: machine.providerMachineRef,
  cause: null,
  waitsFor: 'Owner',
  since: timeOf(machine.firstSeenAt),
  message: describeUnowned(machine),
  actor: 'platform',
  command: null,
  action:
    'Find out what runs on it. After a platform restore or a database failover it may belong to a cluster, which "quorate-admin platform adopt" checks. Destroy it at the provider only if it is unused.',
  forceable: false,
});

export const listStuck = declareRoute({
  id: 'listStuck',
  method: 'GET',
  path: 'tenants/{tenant}/stuck',
  tag: 'Operations',
  summary: 'Lists stuck resources, what they are waiting for, since when, and safe fixes',
  description: 'Paginated by cluster, in name order.',
  access: { resource: 'stuck-object', verb: 'list' },
  params: TenantParams,
  query: z.strictObject({ ...PageQuery, cluster: z.string().max(253).optional() }),
  response: pageOf(StuckView),
});

export const listStuckAnywhere = declareRoute({
  id: 'listStuckAnywhere',
  method: 'GET',
  path: 'stuck',
  tag: 'Operations',
  summary: 'Operators only: lists stuck resources of all tenants, and unowned machines of platform providers',
  access: { resource: 'stuck-object', verb: 'list-all' },
  query: z.strictObject(PageQuery),
  response: pageOf(StuckAnywhereView),
});
