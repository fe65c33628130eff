import { z } from 'zod';
import { endSteps } from '../../domain/operations/end-steps';
import type { OperationStep } from '../../domain/operations/operation-step';
import { stepLabel } from '../../domain/shared/display-labels';
import { nameFilter } from '../../platform/http/filters';
import { PathName, TenantParams, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { OPERATION_STATES, type OperationRow } from './operation.repository';
import type { Principal } from '../../domain/access/principal';
import { isPlatformRole } from '../../domain/access/roles';
import { operationForOperators } from '../../domain/operator-view/operations';

export const OperationView = z
  .strictObject({
    id: z.string(),
    kind: z
      .string()
      .describe(
        'create, update, upgrade (of Talos), upgrade-kubernetes, remediate or delete; more kinds may be added.',
      ),
    state: z.enum(OPERATION_STATES),
    cluster: z.string().nullable(),
    steps: z.array(
      z.strictObject({
        name: z.string(),
        label: z.string().describe('For display; unlike the name, it may be reworded.'),
        state: z
          .string()
          .describe(
            'pending, running, done, failed, skipped, or stopped if the operation ended first; more states may be added.',
          ),
        count: z
          .strictObject({ done: z.number().int(), total: z.number().int() })
          .nullable()
          .describe('The machines of a step that works on each in turn.'),
        startedAt: Time.nullable(),
        finishedAt: Time.nullable(),
        message: z.string(),
      }),
    ),
    message: z.string(),
    queued: z
      .boolean()
      .describe(
        'It has waited for a worker for over five seconds, and goes on by itself. A change of this field alone sends no watch event.',
      ),
    error: z.strictObject({ code: z.string(), message: z.string() }).nullable(),
    requestedBy: z.string(),
    createdAt: Time,
    finishedAt: Time.nullable(),
    awaitsAcknowledgement: z
      .boolean()
      .describe('A creation that was synced with awaitAcknowledgement, and that no client has acknowledged.'),
  })
  .meta({ id: 'Operation' });
export type OperationView = z.output<typeof OperationView>;

const describeQueued = (message: string): string =>
  `queued and waiting for its turn${message === '' ? '' : `; status before the wait: ${message}`}`;

/** A superseded operation, and one that an older release ended, is stored with its steps still open. */
function stepsOf(row: OperationRow): readonly OperationStep[] {
  const steps = row.steps.map((step): OperationStep => ({
    name: '',
    state: 'pending',
    message: '',
    ...step,
  }));
  return row.finishedAt === null ? steps : endSteps({ ...row, steps }, row.finishedAt);
}

export function presentOperation(stored: OperationRow, { role }: Pick<Principal, 'role'>): OperationView {
  const row = isPlatformRole(role) ? operationForOperators(stored) : stored;
  return {
    id: row.id,
    kind: row.kind,
    state: row.state,
    cluster: row.clusterName,
    steps: stepsOf(row).map((step) => ({
      name: step.name,
      label: stepLabel(row.kind, step.name),
      state: step.state,
      count: step.count ?? null,
      startedAt: step.startedAt ?? null,
      finishedAt: step.finishedAt ?? null,
      message: step.message,
    })),
    message: row.isQueued === true ? describeQueued(row.message) : row.message,
    queued: row.isQueued === true,
    error: row.error === null ? null : { code: row.error.code ?? 'FAILED', message: row.error.message ?? '' },
    requestedBy: row.requestedBy,
    createdAt: timeOf(row.createdAt),
    finishedAt: optionalTimeOf(row.finishedAt),
    awaitsAcknowledgement: row.awaitsAcknowledgement,
  };
}

export const listOperations = declareRoute({
  id: 'listOperations',
  method: 'GET',
  path: 'tenants/{tenant}/operations',
  tag: 'Operations',
  summary: 'Lists the operations, newest first',
  access: { resource: 'operation', verb: 'list' },
  params: TenantParams,
  query: z.strictObject({
    ...PageQuery,
    cluster: nameFilter('cluster'),
    state: z.enum(OPERATION_STATES).optional(),
  }),
  response: pageOf(OperationView),
});

const OperationParams = z.strictObject({ tenant: PathName, operation: PathName });

export const getOperation = declareRoute({
  id: 'getOperation',
  method: 'GET',
  path: 'tenants/{tenant}/operations/{operation}',
  tag: 'Operations',
  summary: 'Reads one operation with its steps',
  access: { resource: 'operation', verb: 'get' },
  params: OperationParams,
  response: OperationView,
});

export const acknowledgeOperation = declareRoute({
  id: 'acknowledgeOperation',
  method: 'POST',
  path: 'tenants/{tenant}/operations/{operation}:acknowledge',
  tag: 'Operations',
  summary: "Records that a client keeps a creation's cluster in its state",
  description:
    'Only the first acknowledgement succeeds, so of several clients that continue one creation, one owns the cluster.',
  access: { resource: 'operation', verb: 'acknowledge' },
  params: OperationParams,
  body: z.strictObject({}),
  response: OperationView,
});
