import { z } from 'zod';
import { KEEP_KERNEL_LOG_MS } from '../../domain/machines/removed-machine';
import { DAY_MS } from '../../domain/shared/units';
import { nameFilter } from '../../platform/http/filters';
import { optionalTimeOf, PathName, Time } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { LoggedMachine } from './kernel-log.repository';

const fields = {
  name: z.string().describe("The machine's name."),
  tenant: z.string().nullable().describe('Null for a standby, and once the cluster is deleted.'),
  cluster: z.string().nullable(),
  removedAt: Time.nullable(),
};
const LoggedMachineView = z.strictObject(fields).meta({ id: 'LoggedMachine' });

export const presentLoggedMachine = ({
  name,
  tenant,
  cluster,
  removedAt,
}: LoggedMachine): z.output<typeof LoggedMachineView> => ({
  name,
  tenant,
  cluster,
  removedAt: optionalTimeOf(removedAt),
});

export const listFleetKernelLogs = declareRoute({
  id: 'listFleetKernelLogs',
  method: 'GET',
  path: 'fleet/kernel-logs',
  tag: 'Fleet',
  summary: "Operators only: lists the platform's linked machines, whose kernel logs can be read",
  description: `In name order. A machine stays listed for ${KEEP_KERNEL_LOG_MS / DAY_MS} days after its removal.`,
  access: { resource: 'kernel-log', verb: 'list' },
  query: z.strictObject({ ...PageQuery, tenant: nameFilter('tenant'), cluster: nameFilter('fleet-cluster') }),
  response: pageOf(LoggedMachineView),
});

export const readFleetKernelLog = declareRoute({
  id: 'readFleetKernelLog',
  method: 'GET',
  path: 'fleet/kernel-logs/{machine}',
  tag: 'Fleet',
  summary: "Operators only: returns the last 32 KiB of the kernel log of one of the platform's machines",
  description: "The read is recorded in the audit log of the cluster's tenant, or else in the platform's.",
  access: { resource: 'kernel-log', verb: 'get' },
  params: z.strictObject({ machine: PathName }),
  response: z.strictObject({ ...fields, text: z.string() }).meta({ id: 'FleetKernelLog' }),
});
