import { z } from 'zod';
import { redactText } from '../../domain/machine-config/secrets/redact-text';
import { nameFilter } from '../../platform/http/filters';
import { Bytes, Count, optionalTimeOf, Time, timeOf } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { MachineRequestRow, RequestSetRow } from './request-set.repository';

const MachineRequestView = z
  .strictObject({
    name: z.string().describe('Also the name of its machine.'),
    provider: z.string().describe("It differs from its set's during a move."),
    state: z
      .string()
      .describe(
        'Pending, Claimed, Provisioning, Provisioned, Joined, Failed, Deprovisioning or Deprovisioned.',
      ),
    removing: z.boolean().describe('The cluster no longer wants the machine.'),
    step: z.string().nullable().describe('The step that its agent is at.'),
    agent: z.string().nullable().describe('The agent that last claimed it; null if none is recorded.'),
    attempts: Count.describe('The attempts to create the machine, or to destroy it once that has begun.'),
    nextAttemptAt: Time.nullable(),
    lastError: z
      .strictObject({ code: z.string(), message: z.string(), at: Time })
      .nullable()
      .describe("The provider's words, without anything that looks like a secret. A success clears it."),
    machine: z
      .strictObject({
        id: z.string().nullable().describe('Null until the provider has finished.'),
        ref: z.string().describe("The provider's name for the machine."),
        failureDomain: z.string().nullable(),
      })
      .nullable(),
    createdAt: Time,
  })
  .meta({ id: 'MachineRequest' });

const MachineRequestSetView = z
  .strictObject({
    id: z.string(),
    name: z.string(),
    tenant: z.string().nullable().describe('Null for a standby.'),
    cluster: z.string(),
    role: z.enum(['control-plane', 'worker']),
    provider: z.string(),
    replicas: Count,
    shape: z.strictObject({ cpus: Count, memoryBytes: Bytes, diskBytes: Bytes }),
    createdAt: Time,
    requests: z.array(MachineRequestView).describe('Oldest first.'),
  })
  .meta({ id: 'MachineRequestSet' });

function presentRequest(row: MachineRequestRow): z.output<typeof MachineRequestView> {
  const { lastError, machineId, machineRef, failureDomain } = row;
  return {
    name: row.name,
    provider: row.provider,
    state: row.phase,
    removing: row.isRemoving,
    step: row.step && redactText(row.step),
    agent: row.agent,
    attempts: row.attempts,
    nextAttemptAt: optionalTimeOf(row.nextAttemptAt),
    lastError: lastError && {
      code: lastError.code,
      message: redactText(lastError.message),
      at: lastError.at,
    },
    machine: machineRef === null ? null : { id: machineId, ref: machineRef, failureDomain },
    createdAt: timeOf(row.createdAt),
  };
}

export function presentRequestSet(row: RequestSetRow): z.output<typeof MachineRequestSetView> {
  const { cpus, memoryBytes, diskBytes } = row.shape;
  return {
    ...row,
    shape: { cpus, memoryBytes, diskBytes },
    createdAt: timeOf(row.createdAt),
    requests: row.requests.map(presentRequest),
  };
}

export const listMachineRequestSets = declareRoute({
  id: 'listMachineRequestSets',
  method: 'GET',
  path: 'fleet/request-sets',
  tag: 'Fleet',
  summary: "Operators only: lists the MachineRequestSets of the platform's providers, with their requests",
  description: 'Newest first.',
  access: { resource: 'fleet', verb: 'get' },
  query: z.strictObject({
    ...PageQuery,
    tenant: nameFilter('tenant'),
    cluster: nameFilter('fleet-cluster'),
    provider: nameFilter('platform-provider', 'Also matches a set that is moving away from it.'),
  }),
  response: pageOf(MachineRequestSetView),
});
