/** The changes that clusters must take after their idle months, at the first attempt. */
import type { IncidentTarget, LivingCluster } from '../incident-target';
import type { LaterCommand } from '../outcomes/later-commands';
import { sendLaterCommand } from '../outcomes/outlast-bad-change';
import { nextPatch } from '../replacements/ways';

export type Change = LaterCommand | 'upgradeTalos';

export async function takeChanges(
  simulation: IncidentTarget,
  changes: readonly Change[],
  settle: () => Promise<void>,
): Promise<void> {
  const { world, clusters } = simulation;
  for (const change of changes) {
    for (const cluster of clusters) {
      await (change === 'upgradeTalos'
        ? upgradeTalos(simulation, cluster).then(settle)
        : sendLaterCommand(simulation, cluster, change, settle));
    }
  }
  const [failed] = world.database.table('operation').find({ where: { state: 'Failed' } });
  if (failed !== undefined) {
    world.break(`takesChanges: ${failed['clusterName'] as string}: ${failed['message'] as string}`);
  }
}

async function upgradeTalos(
  { world, orders }: IncidentTarget,
  { tenant, name }: LivingCluster,
): Promise<void> {
  await orders.change(tenant, name, (spec) => ({ ...spec, talosVersion: nextPatch(spec.talosVersion) }));
  const refusal = orders.refusalOf(name);
  if (refusal !== undefined) {
    world.break(`takesChanges: ${name}: ${refusal.code}`);
  }
}
