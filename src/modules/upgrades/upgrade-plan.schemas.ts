import { z } from 'zod';
import { UPGRADE_ACTIONS } from '../../domain/preview/machine-actions';
import { ViolationView } from '../../platform/http/problem';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';
import { Consequences } from '../clusters/dry-run.schemas';
import { OPERATION_KINDS } from '../../domain/operations/step-table';
import { Accept, Effects } from '../templates/consent.schemas';
import { SyncedView } from '../templates/templates.schemas';
import type { UpgradePlan } from './plan-upgrade.query';

const Version = z.string().min(1).max(128).optional();
const UpgradeBody = z.strictObject({
  talosVersion: Version.describe('Omit to keep the current version.'),
  kubernetesVersion: Version.describe('Omit to keep the current version.'),
  allowUnprotected: z
    .boolean()
    .default(false)
    .describe('Make a minor upgrade, or reboot a one-machine control plane, without a verified backup.'),
});

export const UpgradePlanView = z
  .strictObject({
    cluster: z.string(),
    allowed: z.boolean().describe('upgrade:start would be accepted, with consent to the effects.'),
    refusal: z
      .strictObject({ code: z.string(), message: z.string() })
      .nullable()
      .describe('The error that upgrade:start would answer with. Not every one has violations.'),
    violations: z.array(ViolationView).describe('Why the upgrade would be rejected.'),
    warnings: z.array(ViolationView),
    operations: z
      .array(z.enum(OPERATION_KINDS))
      .describe('Run sequentially. A return to the running Talos release is an update.'),
    checks: z.array(
      z.strictObject({
        name: z.string(),
        status: z
          .enum(['passed', 'waits', 'warning'])
          .describe('waits: the upgrade is accepted and starts once this check passes.'),
        message: z.string(),
      }),
    ),
    machines: z
      .array(
        z.strictObject({
          name: z.string(),
          machineSet: z.string(),
          action: z
            .enum(UPGRADE_ACTIONS)
            .describe(
              'skip: the machine is locked. none: it has these versions, is leaving, or its upgrade stays given up.',
            ),
          reboots: z.boolean().describe('The action is reboot.'),
        }),
      )
      .describe(
        'In rollout order. Whichever machine is the etcd leader at the time is upgraded last in the control plane.',
      ),
    consequences: Consequences,
    effects: Effects,
  })
  .meta({ id: 'UpgradePlan' });

export function presentUpgradePlan({
  preview,
  operations,
  checks,
  machines,
}: UpgradePlan): z.output<typeof UpgradePlanView> {
  const { plan, refusal, spec, consequences, effects, upgradeActions } = preview;
  return {
    cluster: spec.name,
    allowed: refusal === undefined,
    refusal: refusal === undefined ? null : { code: refusal.code, message: refusal.message },
    violations: [...(refusal?.violations ?? [])],
    warnings: [...(plan?.warnings ?? [])],
    operations: [...operations],
    checks: checks.map((check) => ({ ...check })),
    machines: machines.map(({ name, setName }) => {
      const action = upgradeActions.get(name) ?? 'none';
      return { name, machineSet: setName, action, reboots: action === 'reboot' };
    }),
    consequences: consequences.map((one) => ({ ...one })),
    effects: [...effects],
  };
}

export const planUpgrade = declareRoute({
  id: 'planUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:plan',
  tag: 'Clusters',
  summary: 'Previews an upgrade: whether it is allowed, what it waits for, and the machine order',
  description: 'Changes nothing. With no version, describes the upgrade in progress.',
  access: { resource: 'cluster', verb: 'plan-upgrade' },
  params: ClusterParams,
  body: UpgradeBody,
  response: UpgradePlanView,
});

export const startUpgrade = declareRoute({
  id: 'startUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:start',
  tag: 'Clusters',
  summary: 'Upgrades a cluster',
  description:
    "Equivalent to syncing the cluster's template with these versions; update your copy too. It also returns to the Talos release that every machine still runs. Changing both creates two operations, Talos first, and returns the last. Requesting the current versions starts nothing and returns `unchanged`.",
  access: { resource: 'cluster', verb: 'start-upgrade' },
  params: ClusterParams,
  query: z.strictObject({ accept: Accept }),
  body: UpgradeBody,
  status: 202,
  response: SyncedView,
});
