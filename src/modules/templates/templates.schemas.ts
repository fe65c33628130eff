import { z } from 'zod';
import { PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { ViolationView } from '../../platform/http/problem';
import { declareRoute } from '../../platform/http/route';
import { renderResources } from '../../domain/cluster/render-resources';
import { OperationView, presentOperation } from '../operations/operations.schemas';
import type { ClusterRevision } from './cluster-revision.repository';
import { ClusterView, presentCluster } from '../clusters/clusters.schemas';
import { Consequences } from '../clusters/foreseen.schemas';
import type { Viewer } from '../clusters/judge-cluster-actions';
import type { SyncPlan } from './sync-plan';
import type { SyncPreview } from './preview-sync';
import type { CompiledTemplate } from './ports/template-compiler';
import type { TemplateStatus } from './queries/template.query';
import type { SyncedTemplate } from './commands/sync-template.command';

const TemplateBody = z.strictObject({
  template: z
    .string()
    .min(1)
    .describe(
      'The text of the template, several YAML documents; at most 1 MiB, whose excess is told with its place.',
    ),
  fileName: z.string().min(1).max(500).default('template.yaml').describe('How errors call the template.'),
  files: z
    .record(z.string().min(1).max(500), z.string())
    .default({})
    .describe('The files beside the template that it names, by relative path. The server opens none itself.'),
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
  changes: z.array(Change),
  warnings: z.array(ViolationView),
});
const CheckedTemplate = Check.meta({ id: 'CheckedTemplate' });

export function presentCheck({ spec, action, changes, warnings }: SyncPlan): z.output<typeof Check> {
  return {
    cluster: spec.name,
    managed: spec.controlPlane.source.kind === 'managed',
    action,
    changes: changes.map((change) => ({ ...change })),
    warnings: [...warnings],
  };
}

const Group = z.strictObject({
  machineSet: z.string(),
  machine: z
    .string()
    .nullable()
    .describe('A machine with settings of its own; null for the rest of the set.'),
  role: z.enum(['control-plane', 'worker']),
  machines: z.int().describe('How many machines the group will have.'),
  effect: z.enum(['install', 'none', 'live', 'reboot', 'remove']),
  reboot: z.array(z.string()).describe('Fields by which these machines have to reboot.'),
  diff: z.string().describe('Unified, with secrets redacted; what the platform adds by itself is not in it.'),
});

export const PreviewView = Check.extend({
  action: z.enum(['create', 'update', 'none', 'refused']),
  exists: z.boolean().describe('There is a cluster of that name: a sync changes it, or would be refused.'),
  violations: z
    .array(ViolationView)
    .describe('Why a sync would be refused; nothing else of it is checked then.'),
  groups: z.array(Group),
  consequences: Consequences.describe('What happens to machines, in this order.'),
  token: z.string().nullable().describe('For previewToken of the sync; null when it would be refused.'),
}).meta({ id: 'SyncPreview' });

export function presentPreview(preview: SyncPreview): z.output<typeof PreviewView> {
  const { plan, refusal, spec, exists, groups, consequences } = preview;
  return {
    cluster: spec.name,
    managed: spec.controlPlane.source.kind === 'managed',
    action: plan?.action ?? 'refused',
    exists,
    changes: (plan?.changes ?? []).map((change) => ({ ...change })),
    warnings: [...(plan?.warnings ?? [])],
    violations: [...(refusal?.violations ?? [])],
    groups: groups.map(({ machine = null, reboot, ...group }) => ({
      ...group,
      machine,
      reboot: [...reboot],
    })),
    consequences: consequences.map((consequence) => ({ ...consequence })),
    token: plan?.token ?? null,
  };
}

const Status = z
  .strictObject({
    cluster: z.string(),
    exists: z.boolean(),
    inSync: z.boolean().describe('The cluster was last synced from what this template says.'),
    status: ClusterView.nullable(),
    operation: OperationView.nullable().describe('The newest operation of the cluster.'),
  })
  .meta({ id: 'TemplateStatus' });

export function presentStatus(
  { name, cluster, inSync, operation }: TemplateStatus,
  viewer: Viewer,
): z.output<typeof Status> {
  return {
    cluster: name,
    exists: cluster !== undefined,
    inSync,
    status: cluster === undefined ? null : presentCluster(cluster, viewer),
    operation: operation === undefined ? null : presentOperation(operation),
  };
}

export const SyncedView = OperationView.extend({
  unchanged: z
    .boolean()
    .describe('There was nothing to change: the operation is the latest of the cluster, running or over.'),
  warnings: z.array(ViolationView),
}).meta({ id: 'SyncedTemplate' });

export const presentSynced = ({
  operation,
  unchanged,
  warnings,
}: SyncedTemplate): z.output<typeof SyncedView> => ({
  ...presentOperation(operation),
  unchanged,
  warnings: [...warnings],
});

const Rendered = z
  .strictObject({
    cluster: z.string(),
    resources: z.array(
      z.strictObject({ kind: z.string(), name: z.string(), spec: z.record(z.string(), z.unknown()) }),
    ),
    warnings: z.array(ViolationView),
  })
  .meta({ id: 'RenderedTemplate' });

export function presentRendered({ spec, warnings }: CompiledTemplate): z.output<typeof Rendered> {
  return {
    cluster: spec.name,
    resources: renderResources(spec).map((r) => ({ ...r })),
    warnings: [...warnings],
  };
}

const ExportedTemplate = z
  .strictObject({
    template: z.string(),
    files: z
      .record(z.string(), z.string())
      .describe('Relative path to text: what the template names with file, to lie beside it.'),
  })
  .meta({ id: 'ExportedTemplate' });

const base = { method: 'POST', tag: 'Templates', params: TenantParams, body: TemplateBody } as const;

export const validateTemplate = declareRoute({
  ...base,
  id: 'validateTemplate',
  path: 'tenants/{tenant}/templates:validate',
  summary: 'Checks a template as a sync would, and changes nothing',
  access: { resource: 'template', verb: 'validate' },
  status: 200,
  response: CheckedTemplate,
});

const Terms = {
  allowDowngrade: z
    .enum(['true', 'false'])
    .default('false')
    .describe('Own machines only; a managed cluster never goes down.'),
  allowUnprotected: z
    .enum(['true', 'false'])
    .default('false')
    .describe('Upgrade a control plane of one machine although there is no verified backup of it.'),
};

export const PreviewToken = z.string().max(100).optional().describe('Of the preview that was agreed to.');

export const previewTemplate = declareRoute({
  ...base,
  id: 'previewTemplate',
  path: 'tenants/{tenant}/templates:preview',
  summary: 'Shows what a sync would do to the machines: differences, reboots, their order, and what is lost',
  description:
    'A change that would be refused is shown too, with its violations. A sync with the token carries out this and nothing else: it fails with PREVIEW_STALE when the cluster or the template is another one by then.',
  access: { resource: 'template', verb: 'preview' },
  query: z.strictObject(Terms),
  status: 200,
  response: PreviewView,
});

export const syncTemplate = declareRoute({
  ...base,
  id: 'syncTemplate',
  path: 'tenants/{tenant}/templates:sync',
  summary: 'Makes the cluster what the template says',
  description:
    'Answers an operation; an unchanged template begins none and answers the latest of the cluster. With dryRun, only what would change.',
  access: { resource: 'template', verb: 'sync' },
  query: z.strictObject({
    dryRun: z.enum(['true', 'false', 'all']).default('false'),
    ...Terms,
    previewToken: PreviewToken,
  }),
  status: 202,
  response: SyncedView,
  alternatives: { 200: PreviewView },
});

export const renderTemplate = declareRoute({
  ...base,
  id: 'renderTemplate',
  path: 'tenants/{tenant}/templates:render',
  summary:
    'Shows what a template becomes: sets, machines, and patches with their weights; secrets are redacted',
  access: { resource: 'template', verb: 'render' },
  status: 200,
  response: Rendered,
});

export const exportTemplate = declareRoute({
  id: 'exportTemplate',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/template',
  tag: 'Templates',
  summary: 'Writes the template that a living cluster is made of; the audit trail names who asked',
  description: 'Syncing it changes nothing. Patches are shown as they were written, with any secret in them.',
  access: { resource: 'template', verb: 'export' },
  params: z.strictObject({ tenant: PathName, cluster: PathName }),
  query: z.strictObject({
    generation: z.coerce
      .number()
      .int()
      .min(1)
      .max(2_147_483_647)
      .optional()
      .describe('Of an earlier one; left out: as it is.'),
  }),
  status: 200,
  secret: true,
  response: ExportedTemplate,
});

const RevisionView = z
  .strictObject({
    generation: z.int(),
    until: Time,
    changedBy: z.string().describe('Who changed it then.'),
  })
  .meta({ id: 'ClusterRevision' });

export const presentRevision = ({ until, ...rest }: ClusterRevision): z.output<typeof RevisionView> => ({
  ...rest,
  until: timeOf(until),
});

export const listRevisions = declareRoute({
  id: 'listRevisions',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/revisions',
  tag: 'Templates',
  summary: 'Lists what a cluster was made of before, newest first',
  description: 'The last 20. The template of one is exported by its generation.',
  access: { resource: 'template', verb: 'export' },
  params: z.strictObject({ tenant: PathName, cluster: PathName }),
  status: 200,
  response: z.strictObject({ items: z.array(RevisionView) }),
});

export const templateStatus = declareRoute({
  ...base,
  id: 'templateStatus',
  path: 'tenants/{tenant}/templates:status',
  summary: 'Says whether the cluster is what the template says, and how it is',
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
  status: 202,
  response: OperationView,
});
