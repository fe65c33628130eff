/** Reconciles a cluster: loads its rows, probes its machines, plans, writes the status and executes the steps. */
import type { ClusterPlan } from '../../domain/planner/model/cluster-plan';
import type { ClusterView } from '../../domain/planner/model/cluster-snapshot';
import type { ClusterStep } from '../../domain/planner/model/cluster-step';
import { isTrue } from '../../domain/planner/status/condition-queries';
import { failingCondition } from '../../domain/planner/status/failing-condition';
import { lookAhead } from '../../domain/planner/status/look-ahead';
import { awaitsAgents } from '../../domain/planner/status/report/report-config';
import { planCluster } from '../../domain/planner/plan-cluster';
import { hasUntriedPatches } from '../../domain/planner/observe/changes/open-trials';
import type { MachineWatches } from '../ports/machine-watches';
import type { BulkLimit } from '../runtime/bulk-limit';
import { areAllHealthy, type ObjectWatch } from '../runtime/idle-watch';
import type { Lease } from '../runtime/lease';
import type { Delays, Reconciler } from '../runtime/reconciler';
import { buildSnapshot } from './observe/build-snapshot';
import { withDrift } from './backups/find-drift';
import type { ClusterRow, ObservedCluster } from './cluster-rows';
import { withPlatformConfig } from './config/with-platform-config';
import { executeStep } from './execute-step';
import type { StepTools } from './step-tools';
import { hasNewTimeout, probeMachines, withFacts } from './observe/probe-machines';
import { agentNodeOf, servingNodesOf } from './observe/probe-targets';
import { WorkerLags } from '../../domain/shared/worker-lags';
import { findSet, targetOf } from './step-target';
import { statusWrite } from './status/status-write';
import { withImages } from './provision/wanted-image';
import { hasProvenPatches } from './config/reverted-patches';

export class ClusterReconciler implements Reconciler<ObservedCluster, ClusterStep> {
  readonly kind = 'cluster';

  constructor(
    private readonly tools: StepTools,
    private readonly watches?: MachineWatches,
    private readonly bulk?: Pick<BulkLimit, 'noteTimeout'>,
  ) {}

  async observe(id: string, lease: Lease, delays: Delays = {}): Promise<ObservedCluster | undefined> {
    const { store, secrets, settings, now } = this.tools;
    const stored = await store.load(id);
    if (stored === undefined) {
      return undefined;
    }
    const loaded = await withPlatformConfig(this.tools.platformConfigs, stored, now());
    const { hasSecrets, secretsRevision } = loaded.cluster;
    const bundle = hasSecrets ? await secrets.load(id, secretsRevision) : undefined;
    const unrecorded = await this.recordSecrets(loaded.cluster);
    const { seen, isComplete } = await probeMachines(this.tools, loaded, {
      now,
      secrets: bundle,
      outageLimitMs: settings.outageLimitMs,
      trialMs: settings.trialMs,
      ...delays,
    });
    if (hasNewTimeout(loaded, seen)) {
      this.bulk?.noteTimeout(lease.tenantId);
    }
    if (seen.length > 0) {
      await store.writeFacts(lease, seen);
    }
    if (!isComplete) {
      throw new WorkerLags();
    }
    const probed = withImages(withFacts(loaded, seen), settings.imageFactory, settings.linkArgs);
    const rows = await withDrift(this.tools, probed, lease);
    const snapshot = buildSnapshot(rows, settings, now());
    return {
      rows,
      snapshot: unrecorded ? { ...snapshot, cluster: { ...snapshot.cluster, unrecorded } } : snapshot,
    };
  }

  /** Writes new secrets to the journal now, so that they do not wait for the periodic job. */
  private async recordSecrets({
    secretsPending,
    caRotation,
  }: ClusterRow): Promise<ClusterView['unrecorded']> {
    const needed = secretsPending ? 'secrets' : caRotation && 'rotation';
    return needed && (await this.tools.journal?.tryFlush()) === false ? needed : undefined;
  }

  plan({ snapshot }: ObservedCluster): ClusterPlan {
    return planCluster(snapshot);
  }

  planValidForMs(plan: ClusterPlan, { snapshot }: ObservedCluster, limitMs: number): number {
    return lookAhead(snapshot, plan, limitMs);
  }

  async writeStatus({ rows, snapshot }: ObservedCluster, plan: ClusterPlan, lease: Lease): Promise<boolean> {
    const status = statusWrite({ rows, snapshot }, plan, this.tools.now());
    if (status !== undefined) {
      await this.tools.store.writeStatus(lease, status);
    }
    // The last good patches cannot wait for the next sync, which may come during a rollout or after a rebuild.
    const isApplied = plan.complete && isTrue(plan.conditions, 'ConfigUpToDate');
    if (
      isApplied &&
      rows.sets.some(({ id }) => !hasProvenPatches(rows, id)) &&
      !hasUntriedPatches(snapshot)
    ) {
      await this.tools.store.keepGoodPatches(lease);
    }
    return status !== undefined;
  }

  async watch({ rows }: ObservedCluster): Promise<ObjectWatch | undefined> {
    const { watches } = this;
    if (watches === undefined || awaitsAgents(rows.cluster.conditions, rows.cluster.changeReport)) {
      return undefined;
    }
    const living = rows.machines.filter((machine) => !machine.gone);
    const ofEtcd = living.find((machine) => findSet(rows, machine.setId).role === 'control-plane');
    const ofWorkers = { agentNode: agentNodeOf(rows), servingNodes: servingNodesOf(rows) };
    const all = await Promise.all(
      living.map(async (machine) =>
        watches.watch(
          { ...(await targetOf(this.tools, rows, machine)), ...ofWorkers },
          { wholeCluster: machine === ofEtcd, hasFullDisk: machine.history.hasFullDisk === true },
        ),
      ),
    );
    return {
      isHealthy: async () => areAllHealthy(await Promise.all(all.map((one) => one.isHealthy()))),
    };
  }

  showFailure(error: unknown, lease: Lease): Promise<void> {
    return this.tools.store.putCondition(lease, failingCondition(error), this.tools.now());
  }

  execute(step: ClusterStep, { rows }: ObservedCluster, lease: Lease): Promise<void> {
    return executeStep(this.tools, step, rows, lease);
  }
}
