import { living } from '../../../../test/support/a-running-control-plane';
import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { planCluster } from '../../../domain/planner/plan-cluster';
import { talosVersionsOf } from './talos-versions';

const UPGRADED = living(1).build().machines[0]?.facts as MachineFacts;
const history = living(1).build().machines[0]?.history ?? {};
const maintenance = { requested: 0, settled: 0, reachedTalos: '1.12.6', provenTalos: '1.13.8' };

test.each([
  ['works with 1.13.9', '1.13.9', UPGRADED],
  ['has no API server', '1.13.8', { ...UPGRADED, kubernetesReady: false }],
  ['does not answer', '1.13.8', { contact: 'unreachable' } as const],
])(
  'while the workers are behind and the only member %s, the proven release is %s',
  (_, provenTalos, facts) => {
    const rows = clusterRows({ cluster: { maintenance }, machines: [aMachineRow('a', { facts, history })] });
    const plan = { ...planCluster(living(1).build()), conditions: [] };
    expect(talosVersionsOf(rows, plan)).toEqual({ reachedTalos: '1.12.6', provenTalos });
  },
);
