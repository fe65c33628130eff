import { z } from 'zod';
import { ViolationView } from '../../platform/http/problem';
import { declareRoute } from '../../platform/http/route';
import { OPERATION_KINDS } from '../operations/operation.repository';
import { ClusterParams } from '../clusters/clusters.schemas';
import type { UpgradePlan } from './queries/plan-upgrade.query';
import { SyncedView } from '../templates/templates.schemas';

const Version = z.string().min(1).max(128).optional();
const WishBody = z.strictObject({
  talosVersion: Version.describe('Left out: as it is.'),
  kubernetesVersion: Version.describe('Left out: as it is.'),
  allowDowngrade: z
    .boolean()
    .default(false)
    .describe('Own machines only; a managed cluster never goes down.'),
  allowUnprotected: z
    .boolean()
    .default(false)
    .describe('Upgrade a control plane of one machine although there is no verified backup of it.'),
});

export const UpgradePlanView = z
  .strictObject({
    cluster: z.string(),
    allowed: z.boolean().describe('upgrade:start would be accepted.'),
    violations: z.array(ViolationView).describe('Why not.'),
    warnings: z.array(ViolationView),
    operations: z.array(z.enum(OPERATION_KINDS)).describe('One after the other.'),
    checks: z.array(
      z.strictObject({
        name: z.string(),
        status: z
          .enum(['passed', 'waits', 'warning'])
          .describe('waits: it is accepted, and begins when that is over.'),
        message: z.string(),
      }),
    ),
    machines: z
      .array(z.strictObject({ name: z.string(), machineSet: z.string(), reboots: z.boolean() }))
      .describe(
        'In their order; the one that leads etcd when its turn comes goes last of the control plane.',
      ),
    consequences: z.array(z.strictObject({ what: z.string(), destructive: z.boolean() })),
  })
  .meta({ id: 'UpgradePlan' });

export function presentUpgradePlan({
  preview,
  operations,
  checks,
  machines,
}: UpgradePlan): z.output<typeof UpgradePlanView> {
  const { plan, refusal, spec, consequences } = preview;
  const reboots = operations.includes('upgrade');
  return {
    cluster: spec.name,
    allowed: refusal === undefined,
    violations: [...(refusal?.violations ?? [])],
    warnings: [...(plan?.warnings ?? [])],
    operations: [...operations],
    checks: checks.map((check) => ({ ...check })),
    machines: machines.map(({ name, setName }) => ({ name, machineSet: setName, reboots })),
    consequences: consequences.map((one) => ({ ...one })),
  };
}

export const planUpgrade = declareRoute({
  id: 'planUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:plan',
  tag: 'Clusters',
  summary:
    'Shows what other versions would mean: whether they are allowed, what is waited for, which machine when',
  description: 'Changes nothing. Asked about no version, it tells of what is under way.',
  access: { resource: 'cluster', verb: 'plan-upgrade' },
  params: ClusterParams,
  body: WishBody,
  status: 200,
  response: UpgradePlanView,
});

export const startUpgrade = declareRoute({
  id: 'startUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:start',
  tag: 'Clusters',
  summary: 'Puts a living cluster on other versions',
  description:
    'As a sync of its own template with these versions: write them into yours, too. Both at once are two operations, ' +
    'Talos first; answered is the last. What it is on already begins nothing, and answers `unchanged`.',
  access: { resource: 'cluster', verb: 'start-upgrade' },
  params: ClusterParams,
  body: WishBody,
  status: 202,
  response: SyncedView,
});
