/** The check of etcd between a member's installer and its reboot. */
import { A_SPEC } from '../../../../test/support/a-cluster';
import { living } from '../../../../test/support/a-running-control-plane';
import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { step } from '../../../domain/planner/model/cluster-step';
import { WorkerLags } from '../../../domain/shared/worker-lags';
import type { Lease } from '../../runtime/lease';
import { executeStep } from '../execute-step';

const HEALTHY = living(1).build().machines[0]!.facts!;
const REFUSED: MachineFacts = { contact: 'unreachable' };
const TIMED_OUT: MachineFacts = { ...REFUSED, timedOut: true };
const LAG = new WorkerLags();
const UPGRADE = step('UpgradeTalos', 'a', 'test', {
  machineId: 'a',
  from: '1.13.0',
  to: A_SPEC.talosVersion,
  bootId: 'boot',
  forfeitLeadership: false,
});

test.each<[string, string[], (MachineFacts | Error)[]]>([
  ['one timeout', ['reboot'], [TIMED_OUT, HEALTHY]],
  ['lag of the worker, twice', ['reboot'], [LAG, LAG, HEALTHY]],
  ['three timeouts', ['cleared', 'MACHINE_NEEDED'], [TIMED_OUT, TIMED_OUT, TIMED_OUT, HEALTHY]],
  ['lasting lag', ['cleared', 'WORKER_LAGS'], [LAG, LAG, LAG, HEALTHY]],
  ['a refusal', ['cleared', 'MACHINE_NEEDED'], [REFUSED, HEALTHY]],
])('%s leads to %j', async (_, expected, answers) => {
  const happened: string[] = [];
  const tools = stepTools({
    store: {
      load: async () => rows,
      changeMachine: async () => undefined,
      recordUpgradeStart: async () => undefined,
      recordUpgradeEnd: async () => void happened.push('cleared'),
    },
    talos: {
      readRunningImage: async () => ({ platform: 'metal', secureBoot: false, schematicId: '' }),
      readConfig: async () => '',
      stageConfig: async () => undefined,
      probe: () => {
        const answer = answers.shift()!;
        return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
      },
      upgrade: async (_target, { beforeReboot }) => {
        await beforeReboot?.();
        happened.push('reboot');
      },
    },
  });
  const rows = clusterRows({ cluster: { unprotectedUpgrade: true }, machines: [aMachineRow('a')] });
  await executeStep(tools, UPGRADE, rows, {} as Lease).catch((error: unknown) =>
    happened.push((error as WorkerLags).code),
  );
  expect(happened).toEqual(expected);
});
