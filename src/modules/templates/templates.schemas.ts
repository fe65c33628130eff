import { z } from 'zod';
import { reduceChanges, reduceWarnings } from '../../domain/preview/reduced-preview';
import { HttpResponse } from '../../platform/http/http-response';
import { TenantParams } from '../../platform/http/names';
import { ViolationView } from '../../platform/http/problem';
import { declareRoute } from '../../platform/http/route';
import { LastWriter, presentWriter } from '../clusters/cluster-settings.schemas';
import { DeletionQuery, ClusterView, presentCluster } from '../clusters/clusters.schemas';
import { Consequences } from '../clusters/dry-run.schemas';
import type { Viewer } from '../clusters/evaluate-cluster-actions';
import { operationResponse } from '../operations/operation-response';
import { OperationView, presentOperation } from '../operations/operations.schemas';
import { Accept, Effects } from './consent.schemas';
import { HaltView } from './halt.schemas';
import type { SyncedTemplate } from './commands/sync-template.command';
import type { SyncPreview } from './preview-sync';
import { previewToken } from './preview-token';
import type { TemplateStatus } from './queries/template-status.query';
import { shownChanges } from './shown-changes';
import type { SyncPlan } from './sync-plan';

const TemplateBody = z.strictObject({
  template: z
    .string()
    .min(1)
    .describe(
      'The template as multi-document YAML. At most 16 MiB; a larger template gets an error with a location.',
    ),
  fileName: z
    .string()
    .min(1)
    .max(500)
    .default('template.yaml')
    .describe('Template name used in error messages.'),
  files: z
    .record(z.string().min(1).max(500), z.string())
    .default({})
    .describe('Files the template references, by relative path. The server reads no files itself.'),
  depth: z
    .int()
    .min(0)
    .max(100)
    .optional()
    .describe(
      'How many folders the template is below the root of its repository. File paths may go up that far.',
    ),
});

const Change = z.strictObject({
  path: z.string(),
  change: z.enum(['added', 'removed', 'changed']),
  before: z.string().optional(),
  after: z.string().optional(),
});

const Check = z.strictObject({
  cluster: z.string(),
  managed: z.boolean(),
  action: z.enum(['create', 'update', 'none']),
  changes: z.array(Change).describe('The changes by their stored names. Show fields to people.'),
  fields: z
    .array(Change)
    .optional()
    .describe(
      "For an update: the template's fields that change, with the values in force before and after. The contents of patches, manifests and health checks are left out.",
    ),
  warnings: z.array(ViolationView),
  reduced: z
    .boolean()
    .describe(
      'The caller may not read the stored template, so the answer quotes none of its patches, manifests and health checks.',
    ),
});
const CheckedTemplate = Check.meta({ id: 'CheckedTemplate' });

export function presentCheck(plan: SyncPlan, isReduced: boolean): z.output<typeof Check> {
  const { spec, action } = plan;
  return {
    cluster: spec.name,
    managed: spec.controlPlane.source.kind === 'managed',
    action,
    ...presentChanges(plan, isReduced),
  };
}

function presentChanges(
  plan: SyncPlan | undefined,
  reduced: boolean,
): Pick<z.output<typeof Check>, 'changes' | 'fields' | 'warnings' | 'reduced'> {
  const { changes, fields } = shownChanges(plan);
  const warnings = [...(plan?.warnings ?? [])];
  return reduced
    ? {
        changes: reduceChanges(changes),
        ...(fields && { fields: reduceChanges(fields) }),
        warnings: reduceWarnings(warnings),
        reduced,
      }
    : { changes, ...(fields && { fields }), warnings, reduced };
}

const Group = z.strictObject({
  machineSet: z.string(),
  machine: z
    .string()
    .nullable()
    .describe('A machine with settings of its own; null for the rest of the set.'),
  role: z.enum(['control-plane', 'worker']),
  machines: z.int().describe('How many machines the group will have.'),
  effect: z.enum(['install', 'none', 'live', 'reboot', 'remove']).describe('The effect of the config alone.'),
  action: z
    .enum(['install', 'none', 'live', 'reboot', 'replace', 'remove', 'skip'])
    .describe(
      'The effect of the config together with a new Talos version or image. Locked machines are skipped.',
    ),
  reboot: z.array(z.string()).describe('Changed fields that require these machines to reboot.'),
  diff: z.string().describe('Unified diff with secrets redacted. Excludes settings added by the platform.'),
});

export const PreviewView = Check.extend({
  action: z.enum(['create', 'update', 'none', 'refused']),
  exists: z.boolean().describe('A cluster with this name exists: a sync would update it or be rejected.'),
  formatOnly: z.boolean().describe('The update would only store patches or manifests in another formatting.'),
  violations: z.array(ViolationView).describe('Why a sync would be rejected.'),
  groups: z.array(Group),
  consequences: Consequences.describe('What happens to machines, in this order.'),
  effects: Effects,
  standby: z
    .strictObject({
      claim: z.boolean().describe('A sync would claim a standby control plane now. None is reserved.'),
      blockedBy: z.array(z.string()).describe('The fields of the template that prevent a claim.'),
    })
    .optional()
    .describe('Only for a new managed cluster, in an installation with standby pools.'),
  keptWorkers: z
    .array(z.string())
    .optional()
    .describe('The workers whose pending removal the sync withdraws.'),
  token: z
    .string()
    .nullable()
    .describe('Pass as previewToken to sync; null if the sync would be rejected, and in a reduced preview.'),
}).meta({ id: 'SyncPreview' });

export function presentPreview(preview: SyncPreview, isReduced = false): z.output<typeof PreviewView> {
  const { plan, refusal, spec, exists, groups, consequences, effects } = preview;
  return {
    cluster: spec.name,
    managed: spec.controlPlane.source.kind === 'managed',
    action: plan?.action ?? 'refused',
    exists,
    formatOnly: preview.isFormatOnly,
    ...presentChanges(plan, isReduced),
    violations: [...(refusal?.violations ?? [])],
    groups: groups.map(
      ({ machine = null, reboot, restartsApiServer: _, skipped: _skipped, added: _added, ...group }) => ({
        ...group,
        machine,
        reboot: [...reboot],
      }),
    ),
    consequences: consequences.map((consequence) => ({ ...consequence })),
    effects: [...effects],
    ...(plan?.standby && {
      standby: { claim: plan.standby.candidates.length > 0, blockedBy: [...plan.standby.blockedBy] },
    }),
    ...(plan && plan.removals.withdrawn.length > 0 && { keptWorkers: [...plan.removals.withdrawn] }),
    token: plan === undefined || isReduced ? null : previewToken(plan, effects),
  };
}

const Status = z
  .strictObject({
    cluster: z.string(),
    exists: z.boolean(),
    inSync: z
      .boolean()
      .describe(
        "The template matches the cluster's last sync. It is fully applied only if `halts` is empty.",
      ),
    lastWriter: LastWriter,
    status: ClusterView.nullable(),
    operation: OperationView.nullable().describe('The newest operation of the cluster.'),
    halts: z.array(HaltView).describe('The changes that are halted.'),
  })
  .meta({ id: 'TemplateStatus' });

export function presentStatus(
  { name, cluster, inSync, operation, halts }: TemplateStatus,
  viewer: Viewer,
): z.output<typeof Status> {
  return {
    cluster: name,
    exists: cluster !== undefined,
    inSync,
    lastWriter: presentWriter(cluster?.writers?.last),
    status: cluster === undefined ? null : presentCluster(cluster, viewer),
    operation: operation === undefined ? null : presentOperation(operation, viewer.principal),
    halts: [...halts],
  };
}

export const SyncedView = OperationView.extend({
  unchanged: z
    .boolean()
    .describe("Nothing changed: the operation is the cluster's latest, running or finished."),
  halts: z
    .array(HaltView)
    .describe(
      'If nothing changed: the earlier changes that are halted. Each also has the warning CHANGE_HALTED.',
    ),
  warnings: z.array(ViolationView),
}).meta({ id: 'SyncedTemplate' });

export function syncedResponse(
  { operation, unchanged, halts, warnings }: SyncedTemplate,
  viewer: Viewer,
): HttpResponse<z.output<typeof SyncedView>> {
  const { body, options } = operationResponse(operation, viewer);
  return new HttpResponse({ ...body, unchanged, halts: [...halts], warnings: [...warnings] }, options);
}

const Rendered = z
  .strictObject({
    cluster: z.string(),
    resources: z.array(
      z.strictObject({ kind: z.string(), name: z.string(), spec: z.record(z.string(), z.unknown()) }),
    ),
    warnings: z.array(ViolationView),
  })
  .meta({ id: 'RenderedTemplate' });

const base = { method: 'POST', tag: 'Templates', params: TenantParams, body: TemplateBody } as const;

export const validateTemplate = declareRoute({
  ...base,
  id: 'validateTemplate',
  path: 'tenants/{tenant}/templates:validate',
  summary: 'Validates a template as a sync would, without applying it',
  access: { resource: 'template', verb: 'validate' },
  status: 200,
  response: CheckedTemplate,
});

const Terms = {
  allowUnprotected: z
    .enum(['true', 'false'])
    .default('false')
    .describe('Make a minor upgrade, or reboot a one-machine control plane, without a verified backup.'),
};

const WRITER_HEADER = {
  'X-Quorate-Writer':
    'The kind of client: file or terraform if it keeps its own copy of the template, console or command if it edits the stored one. A sync without it counts as a file. It is also read when a cluster is created, scaled or upgraded.',
};

export const PreviewToken = z
  .string()
  .max(100)
  .optional()
  .describe('Limits the change, and what accept consents to, to a preview. It is not consent by itself.');

export const previewTemplate = declareRoute({
  ...base,
  id: 'previewTemplate',
  path: 'tenants/{tenant}/templates:preview',
  summary: 'Previews a sync: differences, reboots, machine order and data loss',
  description:
    'Rejected changes are also shown, with their violations. A sync with the token applies exactly this preview, or fails with PREVIEW_STALE if the cluster or template has changed. The right `preview` admits any role to a reduced preview of every cluster.',
  access: { resource: 'template', verb: 'preview' },
  headers: WRITER_HEADER,
  query: z.strictObject(Terms),
  status: 200,
  response: PreviewView,
});

export const syncTemplate = declareRoute({
  ...base,
  id: 'syncTemplate',
  path: 'tenants/{tenant}/templates:sync',
  summary: 'Creates or updates a cluster from a template',
  description:
    "Returns an operation. An unchanged template starts none and returns the cluster's latest. Use dryRun to preview.",
  access: { resource: 'template', verb: 'sync' },
  headers: WRITER_HEADER,
  query: z.strictObject({
    dryRun: z.enum(['true', 'false', 'all']).default('false'),
    ...Terms,
    accept: Accept,
    previewToken: PreviewToken,
    noRevert: z
      .enum(['true', 'false'])
      .default('false')
      .describe(
        'Fail with CHANGE_WOULD_REVERT if the sync reverts what another writer has changed, even if accept has revert.',
      ),
    awaitAcknowledgement: z
      .enum(['true', 'false'])
      .default('false')
      .describe('If this sync creates the cluster, its operation awaits an acknowledgement.'),
  }),
  status: 202,
  response: SyncedView,
  alternatives: { 200: PreviewView },
});

export const renderTemplate = declareRoute({
  ...base,
  id: 'renderTemplate',
  path: 'tenants/{tenant}/templates:render',
  summary: "Renders a template's machine sets, machines and weighted patches; secrets are redacted",
  access: { resource: 'template', verb: 'render' },
  status: 200,
  response: Rendered,
});

const ConversionNote = z.strictObject({
  action: z
    .enum(['dropped', 'moved', 'changed', 'kept'])
    .describe('`kept`: unchanged, but it may not work on the new machines.'),
  path: z.string().describe('The place in the original template, or the worker set that took it over.'),
  reason: z.string(),
});

export const convertTemplate = declareRoute({
  ...base,
  id: 'convertTemplate',
  path: 'tenants/{tenant}/templates:convert',
  summary: 'Rewrites a template for a managed control plane, without applying it',
  description:
    'Machine classes, named machines and a Talos patch release that the tenant does not have are replaced. The notes list each change.',
  access: { resource: 'template', verb: 'render' },
  body: TemplateBody.extend({
    classes: z
      .record(z.string().min(1).max(253), z.string().min(1).max(63))
      .refine((classes) => Object.keys(classes).length <= 200, 'At most 200 entries are allowed.')
      .optional()
      .describe("The class to use, by the template's name of a class, a worker set or a machine."),
    defaultClass: z
      .string()
      .min(1)
      .max(63)
      .optional()
      .describe(
        'The class for other machines that the tenant does not have. By default, the smallest that the platform offers.',
      ),
    keepMachines: z.boolean().optional().describe('Replace only what classes and defaultClass name.'),
  }),
  query: z.strictObject({ provider: z.string().max(63).optional(), size: z.string().max(63).optional() }),
  status: 200,
  secret: true,
  response: z
    .strictObject({
      template: z.string(),
      notes: z.array(ConversionNote),
      violations: z.array(ViolationView).describe('Errors that the conversion could not fix.'),
    })
    .meta({ id: 'ConvertedTemplate' }),
});

export const templateStatus = declareRoute({
  ...base,
  id: 'templateStatus',
  path: 'tenants/{tenant}/templates:status',
  summary: "Shows a cluster's status and whether it matches the template",
  access: { resource: 'template', verb: 'status' },
  status: 200,
  response: Status,
});

export const deleteTemplate = declareRoute({
  ...base,
  id: 'deleteTemplate',
  path: 'tenants/{tenant}/templates:delete',
  summary: 'Deletes the cluster that the template describes',
  access: { resource: 'template', verb: 'delete' },
  query: DeletionQuery,
  status: 202,
  response: OperationView,
});
