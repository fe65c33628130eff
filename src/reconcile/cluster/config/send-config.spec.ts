/** No step sends a config after its lease may have passed to another worker. */
import { A_CONFIG_CHANGE, A_SPEC, later, T0 } from '../../../../test/support/a-cluster';
import { aDisk } from '../../../../test/support/a-disk';
import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { PLACEHOLDER_SECRETS } from '../../../domain/machine-config/render/placeholder-secrets';
import { step, type ClusterStep } from '../../../domain/planner/model/cluster-step';
import { FencedOut, type Lease } from '../../runtime/lease';
import { executeStep } from '../execute-step';
import { sealConfig } from './seal-config';

const LEASE: Lease = { key: 'cluster:c', id: 'c', tenantId: 't', owner: 'o', fence: 1n };
const CONFIG = 'version: v1alpha1\n';
const machineId = 'm';
const { talosVersion, kubernetesVersion } = A_SPEC;

/** Runs a step, and returns how many configs it sent and the error that stopped it. */
async function run(
  one: ClusterStep,
  confirm: (suspend: (ms: number) => void) => void,
): Promise<[number, unknown]> {
  let now = T0;
  let sends = 0;
  const ignore = async (): Promise<void> => undefined;
  const tools = stepTools({
    now: () => now,
    store: {
      confirmLease: async () => confirm((ms) => void (now = later(ms))),
      recordKubernetes: ignore,
      recordConfig: ignore,
      changeMachine: ignore,
    },
    talos: {
      readRunningImage: async () => ({ platform: 'metal', secureBoot: false, schematicId: '' }),
      listDisks: async () => [aDisk('sda')],
      readConfig: async () => CONFIG,
      applyConfig: async () => {
        sends += 1;
        return { outcome: 'applied', message: '' };
      },
    },
  });
  const previous = { hash: 'good', sealed: sealConfig(CONFIG, PLACEHOLDER_SECRETS, machineId) };
  const machine = aMachineRow(machineId, { configChange: { ...A_CONFIG_CHANGE, previous } });
  const error = await executeStep(tools, one, clusterRows({ machines: [machine] }), LEASE).catch(
    (cause: unknown) => cause,
  );
  return [sends, error];
}

describe.each<[string, ClusterStep]>([
  ['a first config', step('ApplyConfig', 'm', '', { machineId, mode: 'maintenance' })],
  ['a live config', step('ApplyConfig', 'm', '', { machineId, mode: 'live' })],
  [
    'a config that reboots',
    step('RebootIntoConfig', 'm', '', {
      machineId,
      version: talosVersion,
      bootId: 'boot',
      forfeitLeadership: false,
    }),
  ],
  ['a rollback', step('RollBackConfig', 'm', '', { machineId })],
  [
    "a component's upgrade",
    step('UpgradeComponent', 'm', '', {
      machineId,
      component: 'kubelet',
      from: kubernetesVersion,
      to: kubernetesVersion,
    }),
  ],
])('%s', (_, one) => {
  test('is sent 20 seconds after the lease was confirmed', async () => {
    expect(await run(one, (suspend) => suspend(20_000))).toEqual([1, undefined]);
  });

  test('is not sent after a longer suspension', async () => {
    expect(await run(one, (suspend) => suspend(20_001))).toMatchObject([0, { code: 'STEP_TIMED_OUT' }]);
  });

  test('is not sent if the lease was lost while it was prepared', async () => {
    const lose = (): never => {
      throw new FencedOut(LEASE);
    };
    expect(await run(one, lose)).toEqual([0, expect.any(FencedOut)]);
  });
});
