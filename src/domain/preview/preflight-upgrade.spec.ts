import type { Condition } from '../shared/condition';
import { preflightUpgrade, upgradeOrder, type PreflightMachine } from './preflight-upgrade';

const holds = (type: Condition['type'], status: Condition['status'] = 'True'): Condition => ({
  type,
  status,
  reason: 'Healthy',
  message: `${type} ${status}`,
  lastTransitionTime: '2026-01-01T00:00:00Z',
});
const WELL: Condition['type'][] = [
  'EtcdHealthy',
  'APIServerAvailable',
  'ControlPlaneReady',
  'ConfigAccepted',
  'ControlPlaneSized',
];
const machine = (name: string, setName: string, ready = true): PreflightMachine => ({
  name,
  setName,
  ready,
  role: setName === 'control-planes' ? 'control-plane' : 'worker',
});

const openChecks = (given: Parameters<typeof preflightUpgrade>[0]): string[] =>
  preflightUpgrade(given)
    .filter(({ status }) => status !== 'passed')
    .map(({ name, status, message }) => `${name} ${status}: ${message}`);

test('a healthy cluster passes every preflight check', () => {
  expect(openChecks({ conditions: WELL.map((type) => holds(type)), machines: [], holds: [] })).toEqual([]);
});

test('each failed check is listed as blocking or as a warning', () => {
  const conditions = [holds('EtcdHealthy', 'False'), ...WELL.slice(1, 4).map((type) => holds(type))];
  const by = { by: 'ann', at: new Date(0), reason: 'sale' };
  expect(openChecks({ conditions, machines: [machine('w1', 'gpu', false)], holds: [by] })).toEqual([
    'EtcdHealthy waits: EtcdHealthy False',
    'ControlPlaneSized waits: not checked yet',
    'WorkersReady warning: not ready, will be upgraded once ready: w1',
    'NotHeld waits: paused by ann: sale',
  ]);
});

test('the upgrade order is the control plane, then worker sets by name', () => {
  const given = [
    machine('w', 'gpu'),
    machine('b', 'control-planes'),
    machine('x', 'batch'),
    machine('a', 'control-planes'),
  ];
  expect(upgradeOrder(given).map(({ name }) => name)).toEqual(['a', 'b', 'x', 'w']);
});
