import { z } from 'zod';
import type { UpgradeRemark, UpgradeTarget } from '../../domain/versions/list-upgrades';
import { PathName } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { ClusterUpgrades } from './list-upgrades.query';

const Target = z
  .strictObject({
    version: z.string(),
    allowed: z.boolean(),
    code: z.string().optional().describe('Error code, if the target is rejected.'),
    reason: z.string().optional(),
    remedy: z.string().optional(),
    next: z
      .string()
      .optional()
      .describe('The intermediate version required to avoid skipping a minor version.'),
    warnings: z.array(z.strictObject({ code: z.string(), reason: z.string(), remedy: z.string() })),
  })
  .meta({ id: 'UpgradeTarget' });

const Versions = z.strictObject({ current: z.string(), targets: z.array(Target) });

export const ClusterUpgradesView = z
  .strictObject({
    cluster: z.string(),
    talos: Versions,
    kubernetes: Versions,
    talosReturn: Target.optional().describe(
      'After a Talos upgrade has halted, or was aborted or withdrawn: the release that the machines ran before, and whether the cluster can return to it.',
    ),
  })
  .meta({ id: 'ClusterUpgrades' });

export function presentUpgrades(
  cluster: string,
  found: ClusterUpgrades,
): z.output<typeof ClusterUpgradesView> {
  return {
    cluster,
    talos: { current: found.talosVersion, targets: found.talos.map(presentTarget) },
    kubernetes: { current: found.kubernetesVersion, targets: found.kubernetes.map(presentTarget) },
    ...(found.talosReturn && { talosReturn: presentTarget(found.talosReturn) }),
  };
}

function presentTarget({
  version,
  allowed,
  refusal,
  next,
  warnings,
}: UpgradeTarget): z.output<typeof Target> {
  const remark = ({ code, reason, remedy }: UpgradeRemark) => ({ code, reason, remedy });
  return {
    version,
    allowed,
    ...(refusal && remark(refusal)),
    ...(next !== undefined && { next }),
    warnings: warnings.map(remark),
  };
}

export const listUpgrades = declareRoute({
  id: 'listClusterUpgrades',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrades',
  tag: 'Clusters',
  summary: 'Lists Talos and Kubernetes upgrade targets, newest first, and why others are unavailable',
  description:
    'Includes all releases of the current and next minor versions, and one of each later minor. Each target is validated as a sync that changes nothing else. Any Kubernetes patch release that the Talos version supports is allowed; only the defaults of Talos releases are listed.',
  access: { resource: 'cluster', verb: 'list-upgrades' },
  params: z.strictObject({ tenant: PathName, cluster: PathName }),
  response: ClusterUpgradesView,
});
