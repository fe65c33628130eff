/** Backs up a cluster before each minor upgrade, which cannot be undone in place. */
import { backupRequestTime } from '../../backups/request-time';
import { DAY_MS } from '../../shared/units';
import { minorOf, minorsUp } from '../../versions/parse-version';
import { awaitBackup } from '../disruption/await-backup';
import type { Contribution, Decision } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { STEP_RULES } from '../model/step-rules';
import { activeMachines } from '../observe/supply/member-machines';

type Planner = (snapshot: ClusterSnapshot) => Decision;
type Product = 'Talos' | 'Kubernetes';

/** An upgrade that has not begun this long after its backup, for example because it was paused, gets another. */
const VALID_MS = DAY_MS;

/** Wraps an upgrade planner, so that the first machine goes down only after a backup that is kept for longer. */
export const afterMinorBackup =
  (product: Product, decide: Planner): Planner =>
  (snapshot) => {
    const decision = decide(snapshot);
    const begins = decision.steps.some(({ type }) => STEP_RULES[type].awaitsHealthChecks);
    const goal = begins ? findMinorGoal(snapshot, product) : undefined;
    const backup = goal === undefined ? undefined : awaitBackupFor(snapshot, goal);
    return { ...decision, ...backup };
  };

/** The minor version that the cluster is upgraded to, if no control-plane machine has been sent it yet. */
function findMinorGoal(snapshot: ClusterSnapshot, product: Product): string | undefined {
  const { spec } = snapshot.cluster;
  const target = product === 'Talos' ? spec.talosVersion : spec.kubernetesVersion;
  const versionOf = ({ facts, upgrade, kubernetes }: MachineView): string | undefined =>
    product === 'Talos' ? (upgrade?.target ?? facts?.talosVersion) : kubernetes.versions.apiServer;
  const versions = activeMachines(snapshot).flatMap((machine) =>
    machine.role === 'control-plane' ? (versionOf(machine) ?? []) : [],
  );
  const isAhead = versions.length > 0 && versions.every((version) => (minorsUp(version, target) ?? 0) > 0);
  return isAhead ? `${product} ${minorOf(target)}` : undefined;
}

function awaitBackupFor(snapshot: ClusterSnapshot, goal: string): Contribution | undefined {
  const { now, cluster } = snapshot;
  const { minorUpgrade: asked, lastFailure, newest } = cluster.backup ?? {};
  const isAsked = asked?.goal === goal && now.getTime() - asked.askedAt.getTime() < VALID_MS;
  const failedAt = lastFailure?.at;
  if (isAsked && cluster.unprotectedUpgrade && failedAt !== undefined && failedAt >= asked.askedAt) {
    return undefined;
  }
  const since = isAsked ? asked.askedAt : backupRequestTime(now, newest?.takenAt);
  const waiting = awaitBackup(snapshot, 'upgrade', since);
  if (waiting === undefined || (isAsked && waiting.steps.length === 0)) {
    return waiting;
  }
  const because = `backing up etcd before the upgrade to ${goal}`;
  return {
    ...waiting,
    steps: [step('AskForBackup', cluster.name, because, { occasion: 'minor-upgrade', goal })],
  };
}
