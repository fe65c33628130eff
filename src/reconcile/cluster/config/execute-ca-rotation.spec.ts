import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import type { RestartStage } from '../../../domain/rotation/restart-stages';
import { step } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import type { StartedRestart } from '../../ports/kubernetes-objects';
import type { Lease } from '../../runtime/lease';
import { executeStep } from '../execute-step';
import type { StepTools } from '../step-tools';
import type { CaRotationView, WorkloadRestart } from '../../../domain/planner/model/stored/secrets';

const denied = (): Promise<StartedRestart> =>
  Promise.reject(new DomainError('refused', 'KUBERNETES_REFUSED', 'denied'));
const started = async (more: Partial<StartedRestart> = {}): Promise<StartedRestart> => ({
  manual: [],
  rolling: [],
  ...more,
});

type Cluster = (stage: RestartStage, minute: number) => Promise<StartedRestart>;

/** Runs the step once a minute until the restart is done. Returns the stage of each try, and the events. */
async function restart(cluster: Cluster): Promise<{ tries: string; reasons: string[] }> {
  const tries: string[] = [];
  const reasons: string[] = [];
  const caRotation: CaRotationView & { restart?: WorkloadRestart } = {
    at: new Date(0),
    by: 'token:ann',
    reason: '',
  };
  const rows = clusterRows({ cluster: { caRotation }, machines: [aMachineRow('a')] });
  for (let minute = 0; minute < 30 && caRotation.restart?.done !== true; minute++) {
    const tools: StepTools = stepTools({
      store: {
        withEvent: ({ reason }) => {
          reasons.push(reason);
          return tools.store;
        },
        recordRotationProgress: async (_lease, { restart: recorded }) => void (caRotation.restart = recorded),
      },
      now: () => new Date(minute * 60_000),
      kubernetes: {
        restartSystemWorkloads: (_via, _at, stage) => {
          tries.push(stage);
          return cluster(stage, minute);
        },
      },
    });
    const next = step('RestartSystemWorkloads', 'c', '', { viaMachineId: 'a' });
    await executeStep(tools, next, rows, {} as Lease);
  }
  return { tries: tries.join(' '), reasons };
}

const rolls = (stage: RestartStage): Promise<StartedRestart> =>
  started({ rolling: stage === 'proxy' ? ['DaemonSet a'] : [] });
const RESTARTED = 'SystemWorkloadsRestarted';
const NOT_RESTARTED = 'SystemWorkloadsNotRestarted';

test.each<[string, Cluster, string, string]>([
  ['goes through its stages in order', () => started(), 'proxy daemons rest', RESTARTED],
  [
    'waits for a stage that still rolls',
    (stage, minute) => (minute < 1 ? rolls(stage) : started()),
    'proxy proxy daemons rest',
    RESTARTED,
  ],
  ['waits 2 minutes for a stage that never finishes', rolls, 'proxy proxy proxy daemons rest', RESTARTED],
  [
    'gives a stage its 2 minutes although it was denied at first',
    (stage, minute) => (minute < 2 ? denied() : rolls(stage)),
    'proxy proxy proxy proxy proxy daemons rest',
    RESTARTED,
  ],
  [
    'warns of a workload of an early stage that does not roll by itself',
    (stage) => started({ manual: stage === 'proxy' ? ['DaemonSet a'] : [] }),
    'proxy daemons rest',
    NOT_RESTARTED,
  ],
  [
    'stops blocking the rotation after 5 minutes of denials',
    denied,
    `${'proxy '.repeat(6)}daemons rest`,
    NOT_RESTARTED,
  ],
])('the restart of kube-system %s', async (_, cluster, tries, reason) => {
  expect(await restart(cluster)).toEqual({ tries, reasons: [reason] });
});
