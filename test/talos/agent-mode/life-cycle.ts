/** The whole life of a managed cluster, in stages. Each ends with the figures of the writer pods. */
import { checkCluster } from '../managed-stages';
import { MissedTarget, type Stage } from '../run-stages';
import { installAddOns, waitForAddOns } from './add-ons';
import { MACHINES_OF_SIZE, type AgentRun } from './agent-run';
import { application, removeApplication } from './application';
import { badRelease } from './bad-release';
import { badUpgrade } from './bad-upgrade';
import * as changes from './change-stages';
import { loseLeader, loseOnlyMachine, rebootMember, restoreBackup } from './failure-stages';
import { move } from './move';
import { outage } from './outage';
import { replacePool } from './replace-pool';
import { rotateCa, rotateIdentity } from './rotate-ca';
import { rotateKeys } from './rotate-keys';
import type { StageName } from './stage-names';
import { judgeOverlaps, judgeTrafficGap, judgeWriteGap, writeGapLimitMs, type Poll } from './upgrade-rules';
import { waitingExtension } from './waiting-extension';
import { describeFigures, sumFigures } from './write-history';
import { describeTraffic } from './traffic';
import type { Writers } from './writers';

/** An upgrade of three machines returns its polls of the API servers. */
type Action = (run: AgentRun) => Promise<void> | Promise<readonly Poll[] | undefined>;

const check: Action = ({ cluster }) => checkCluster(cluster);

async function removeClusters(run: AgentRun): Promise<void> {
  await removeApplication(run);
  await changes.remove(run);
}

const ACTIONS: Readonly<Record<Exclude<StageName, 'application'>, Action>> = {
  create: changes.create,
  'add-workers': changes.addWorkers,
  'add-ons': installAddOns,
  'replace-pool': replacePool,
  'waiting-extension': waitingExtension,
  'start-writers': ({ writers, options }) => writers.start(options.writerImage),
  check,
  'lose-only-machine': loseOnlyMachine,
  'move-only-machine': move,
  grow: changes.grow,
  'lose-leader': loseLeader,
  'reboot-member': rebootMember,
  outage,
  move,
  'bad-config': changes.rollBackBadConfig,
  'upgrade-kubernetes': changes.upgradeKubernetesWatched,
  'upgrade-talos': ({ cluster }) => changes.upgradeTalosWatched(cluster, cluster.options.upgradeTalos),
  'rotate-ca': rotateCa,
  'rotate-keys': rotateKeys,
  'rotate-identity': rotateIdentity,
  'patch-talos': changes.patchTalos,
  'bad-upgrade': badUpgrade,
  'bad-release': badRelease,
  resize: changes.resize,
  restore: restoreBackup,
  'check-again': check,
  delete: removeClusters,
};

export function lifeCycleStages(run: AgentRun): Stage[] {
  return run.options.stages.map((name) => ({
    name,
    run: () => runStage(name, run),
    ...(name === 'delete' && { runsAfterFailure: () => run.cluster.created }),
  }));
}

async function runStage(name: StageName, run: AgentRun): Promise<string | undefined> {
  const { cluster, writers } = run;
  cluster.startStage();
  if (name === 'application') {
    return application(run);
  }
  const { talosVersion } = cluster.desired;
  const polls = await ACTIONS[name](run);
  const limitMs = writeGapLimitMs(name, {
    machines: MACHINES_OF_SIZE[cluster.desired.size],
    isMinorUpgrade: changes.isMinorUpgrade(talosVersion, cluster.desired.talosVersion),
  });
  if (cluster.desired.hasAddOns === true && name !== 'delete') {
    await waitForAddOns(cluster);
  }
  const figures = writers.areStarted && name !== 'delete' ? await writers.measure() : undefined;
  const trafficGapMs = name === 'outage' ? await run.traffic.measure() : undefined;
  const lost = figures?.firstLost;
  const problems = [
    ...(polls ? judgeOverlaps(polls) : []),
    ...judgeWriteGap(figures?.longestGapMs, limitMs),
    ...(name === 'outage' ? judgeTrafficGap(trafficGapMs) : []),
    ...(lost
      ? [`The first lost write is ${lost.name}, acknowledged at ${new Date(lost.at).toISOString()}.`]
      : []),
  ];
  const notes = [
    ...(figures ? [describeFigures(figures)] : []),
    ...(name === 'outage' ? [describeTraffic(trafficGapMs)] : []),
  ];
  const note = notes.length === 0 ? undefined : notes.join('; ');
  if (problems.length > 0) {
    throw new MissedTarget([...(note ? [note] : []), ...problems].join('\n  '));
  }
  return note;
}

export function summarizeWrites({ measured }: Writers): string {
  return measured.length === 0
    ? 'Writes were not measured, because the stage start-writers was left out or failed.'
    : `All measured stages: ${describeFigures(sumFigures(measured))}`;
}
