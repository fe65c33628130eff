import { z } from 'zod';
import { clusterUrls } from '../../domain/clusters/cluster-urls';
import { AUDIT_POLICY_NAMES } from '../../domain/logs/audit-policies';
import { WRITER_KINDS, type Writer } from '../../domain/templates/writers/writer';
import { Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { ClusterRow } from './cluster-rows';
import { ClusterParams } from './clusters.schemas';

const WriterView = z
  .strictObject({
    kind: z.enum(WRITER_KINDS),
    by: z.string().describe('The user or token.'),
    at: Time,
    fileName: z.string().optional().describe('The name of a file, as the client gave it.'),
  })
  .meta({ id: 'TemplateWriter' });

export const LastWriter = WriterView.nullable().describe(
  'Who last wrote the template; null if that is unknown. Automatic patches and autoscaling do not count.',
);

export function presentWriter(writer: Writer | undefined): z.output<typeof LastWriter> {
  return writer === undefined ? null : { ...writer };
}

const SettingsView = z
  .strictObject({
    auditLog: z.enum(AUDIT_POLICY_NAMES).nullable().describe('Null if the Kubernetes audit log is off.'),
    workloadIdentity: z.boolean(),
    issuer: z
      .string()
      .nullable()
      .describe('The issuer URL of service-account tokens; null without workload identity.'),
    authorizedNetworks: z.array(z.string()).nullable().describe('Null if every address may connect.'),
    lastWriter: LastWriter,
    syncedFrom: WriterView.nullable().describe(
      'The latest sync from a file or Terraform, whose next one undoes other changes.',
    ),
  })
  .meta({ id: 'ClusterSettings' });

export const presentSettings = (
  { id, spec: { features }, writers }: ClusterRow,
  publicUrl: string,
): z.output<typeof SettingsView> => ({
  auditLog: features.auditLog ?? null,
  workloadIdentity: features.workloadIdentity === true,
  issuer: features.workloadIdentity === true ? clusterUrls(publicUrl, id).issuer : null,
  authorizedNetworks: features.authorizedNetworks === undefined ? null : [...features.authorizedNetworks],
  lastWriter: presentWriter(writers?.last),
  syncedFrom: presentWriter(writers?.source),
});

export const getClusterSettings = declareRoute({
  id: 'getClusterSettings',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/settings',
  tag: 'Clusters',
  summary:
    "Reads a cluster's audit log, workload identity and authorized networks settings, and who wrote its template",
  description: 'Unlike a template export, this is open to viewers and is not audited.',
  access: { resource: 'template', verb: 'status' },
  params: ClusterParams,
  response: SettingsView,
});
