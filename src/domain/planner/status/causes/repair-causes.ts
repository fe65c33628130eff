/** Waits of an unhealthy machine's repair or replacement. Each text names the problem, and then what happens next. */
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import type { NetworkFault, Problem, RepairWait, WaitCause } from '../../model/wait';
import { describeInstallTrouble } from '../../observe/health/describe-installation';
import { ASKED_FOR } from '../../observe/health/unhealthy-machines';
import { isManaged } from '../../observe/supply/is-run-by-platform';
import { HUNG_LIMIT_MS } from '../../remediation/hung-talos-api';
import { REPAIR_WORDS } from '../../remediation/plan-repair';
import { findNetworkFault } from '../network-paths';
import { adviseOnUnreplaced } from '../stuck-advice';
import type { CauseRules } from './cause-rule';
import { FAULT_TEXTS, describeRejoin, describeStage } from './machine-causes';
import { REFUSALS, endsByItself } from './refusal-table';

interface OfProblem {
  readonly problem: Problem;
}

export const REPAIR_CAUSES: CauseRules<RepairWait> = {
  MachineUnhealthy: {
    summary: 'the machine is unhealthy, and has time to recover',
    text: (wait, snapshot) =>
      describeProblem(wait, snapshot) +
      (wait.willBeReplaced && brokenPathOf(wait, snapshot) !== 'LinkServiceDown'
        ? '; the machine will be replaced unless it recovers'
        : ''),
    covers: repeatsOfProblem,
    actor: 'nobody',
  },
  Repairing: {
    summary: 'the machine or its kubelet is being restarted',
    text: (wait, snapshot) => `${describeProblem(wait, snapshot)}; ${REPAIR_WORDS[wait.action]}`,
    covers: repeatsOfProblem,
    actor: 'nobody',
  },
  TalosApiHung: {
    summary: 'only the Talos API hangs, so the machine has more time to recover',
    text: (wait, snapshot) =>
      `${describeProblem(wait, snapshot)}; the machine will be power-cycled unless it recovers within ${HUNG_LIMIT_MS / MINUTE_MS} minutes of the failure`,
    covers: repeatsOfProblem,
    actor: 'nobody',
  },
  ReplacementQueued: {
    summary: 'machines are replaced one at a time',
    text: (wait, snapshot) => `${describeProblem(wait, snapshot)}; one machine at a time`,
    tenantText: (wait, snapshot) => `${describeToTenant(wait, snapshot)}; one machine at a time`,
    covers: repeatsOfProblem,
    actor: 'nobody',
  },
  ReplacementRefused: {
    summary: 'the machine stays unhealthy, because a rule refuses its replacement',
    text: (wait, snapshot) => {
      const isTenantsReason = wait.refusal === 'Kept' && !isManaged(snapshot, wait.problem.machine);
      return `${describeProblem(wait, snapshot)}; replacement is blocked: ${isTenantsReason ? REFUSALS.Kept.summary : wait.why}`;
    },
    tenantText: (wait, snapshot) =>
      `${describeToTenant(wait, snapshot)}; replacement is blocked: ${wait.why}`,
    covers: repeatsOfProblem,
    actor: 'either',
    remedy: 'The remedy is that of the refusal.',
    advise: ({ problem, refusal }, snapshot) => {
      const advice = adviseOnUnreplaced(snapshot, problem.machine, refusal);
      return endsByItself(refusal) ? { ...advice, actor: 'nobody' } : advice;
    },
    stuck: { kind: 'Machine', after: 0, waitsFor: ({ refusal }) => refusal },
    // One round of slow probes can cause a refusal too.
    notifyAfterMs: 2 * MINUTE_MS,
    retriedIn: ({ refusal, problem }) => (refusal === 'RetriesExhausted' ? problem.machine.setId : undefined),
  },
  PredecessorReboot: {
    summary:
      'neither the machine nor its successor works, so it gets a reboot before one of them is given up',
    actor: 'nobody',
  },
  RequestedRepair: {
    summary: 'a repair that an operator requested is running',
    text: ({ action }) => `${REPAIR_WORDS[action]} on request`,
    actor: 'nobody',
  },
  RequestAwaitsProbes: {
    summary: 'a requested repair waits for a recent etcd member list',
    text: ({ work, why }) => `the ${work} is blocked: ${why}`,
    actor: 'nobody',
  },
};

const isBooting = ({ problem: { machine } }: OfProblem, snapshot: ClusterSnapshot): boolean =>
  machine.facts?.stage === 'booting' &&
  !machine.gone &&
  describeInstallTrouble(snapshot, machine) === undefined;

const brokenPathOf = (
  { problem: { machine, reason } }: OfProblem,
  snapshot: ClusterSnapshot,
): NetworkFault | undefined =>
  reason === 'NoAnswer' || reason === 'OtherMachineAnswers' ? findNetworkFault(snapshot, machine) : undefined;

function describeProblem(wait: OfProblem, snapshot: ClusterSnapshot): string {
  // The problem's own message has the user's reason.
  if (wait.problem.reason === ASKED_FOR) {
    return 'replacement requested';
  }
  if (isBooting(wait, snapshot)) {
    return describeStage(wait.problem, snapshot);
  }
  const { machine, reason, message } = wait.problem;
  // The broken path says why there is no answer.
  const fault = reason === 'NoAnswer' ? brokenPathOf(wait, snapshot) : undefined;
  return (
    (fault === undefined ? message : FAULT_TEXTS[fault]({ machine }, snapshot)) + describeRejoin(machine)
  );
}

const describeToTenant = (wait: OfProblem, snapshot: ClusterSnapshot): string =>
  wait.problem.reason === ASKED_FOR ? wait.problem.message : describeProblem(wait, snapshot);

function repeatsOfProblem(wait: OfProblem, snapshot: ClusterSnapshot): readonly WaitCause[] {
  if (isBooting(wait, snapshot)) {
    return ['MachineNotReady'];
  }
  const fault = brokenPathOf(wait, snapshot);
  return ['MachineUnreachable', 'InstallInterrupted', ...(fault === undefined ? [] : [fault])];
}
