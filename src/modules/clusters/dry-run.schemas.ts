import { z } from 'zod';
import { UPGRADE_ORDERS } from '../../domain/clusters/upgrade-order';
import { MEMBER_CAUSES } from '../../domain/fleet-upgrades/fleet-member';
import type { Objection } from '../../domain/planner/disruption/operator-requests';
import { ViolationView } from '../../platform/http/problem';
import type { Consequence } from '../../domain/shared/consequence';

export const DryRun = z.strictObject({
  dryRun: z
    .enum(['true', 'false'])
    .default('false')
    .describe('Shows what would happen without changing anything.'),
});

export const Consequences = z.array(
  z.strictObject({
    topic: z.string().optional().describe('What it concerns, in a word or two.'),
    what: z.string(),
    destructive: z.boolean(),
    irreversible: z.boolean().optional().describe('Set for a minor upgrade, which cannot be undone.'),
  }),
);

export const DryRunView = z
  .strictObject({
    consequences: Consequences.describe('What would happen, in this order.'),
    blocked: z
      .strictObject({
        reason: z.string(),
        message: z.string(),
        overridable: z.boolean().describe('A platform admin may repeat the request with `override`.'),
      })
      .optional()
      .describe('Set if a safety check would refuse a replacement, repair or defragmentation now.'),
    clusters: z
      .array(
        z.strictObject({
          name: z.string().describe('TENANT/CLUSTER'),
          talosVersion: z.string(),
          kubernetesVersion: z.string(),
          stage: z.int().min(1).max(11).nullable().describe('Null if the cluster will be skipped.'),
          skip: z
            .strictObject({ cause: z.enum(MEMBER_CAUSES), message: z.string() })
            .optional()
            .describe('Why the cluster will be skipped.'),
          upgradeOrder: z.enum(UPGRADE_ORDERS),
          waitsFor: z
            .string()
            .optional()
            .describe('An earlier cluster of its tenant. It waits for that one, even beyond its stage.'),
          minor: z.boolean().describe('One of the versions is a minor upgrade for it.'),
        }),
      )
      .optional()
      .describe(
        'For a fleet upgrade: every cluster that is behind, with its current versions. They are in rollout order, and the skipped ones follow.',
      ),
    warnings: z.array(ViolationView).optional().describe('For a fleet upgrade or a conversion.'),
  })
  .meta({ id: 'Foreseen' });

export const presentDryRun = (
  consequences: readonly Consequence[],
  no?: Objection,
): z.output<typeof DryRunView> => ({
  consequences: consequences.map((consequence) => ({ ...consequence })),
  ...(no && { blocked: { reason: no.reason, message: no.message, overridable: no.isOverridable === true } }),
});
