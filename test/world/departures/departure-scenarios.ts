/** The regression scenarios of a worker's removal. */
import type { IncidentKind } from '../incidents';
import type { NamedScenario, Scenario } from '../scenario';
import { POOL_SIZE } from './departure-incidents';

type Event = readonly [minute: number, kind: IncidentKind, luck?: number];

const scenario = (name: string, events: readonly Event[], terms: Partial<Scenario> = {}): NamedScenario => ({
  name,
  scenario: {
    seed: 1,
    lagMs: 60_000,
    dataDisks: true,
    clusters: [{ size: 'xs', workers: POOL_SIZE }],
    incidents: events.map(([minute, kind, luck = 0]) => ({ at: minute * 60_000, kind, luck })),
    ...terms,
  },
});

export const DEPARTURE_SCENARIOS: readonly NamedScenario[] = [
  scenario('A worker was wiped because it was protected while it waited for its successor', [
    [5, 'replaceWorker'],
    [5.25, 'protectWorker'],
  ]),
  scenario('A worker was wiped although it was locked while a budget held its replacement', [
    [4, 'guardPods'],
    [5, 'replaceWorker'],
    [9, 'lockWorker', 0.0009],
  ]),
  scenario('A worker was wiped although its protection was accepted during a scale-down', [
    [4, 'guardPods'],
    [5, 'scaleDown', 0.9],
    [6, 'protectWorker'],
  ]),
  scenario('A worker that a budget held was wiped although its pool was scaled back', [
    [4, 'guardPods'],
    [5, 'scaleDown'],
    [6, 'scaleBack'],
  ]),
  scenario('A worker that a health check held was wiped although its class was changed back', [
    [4, 'failHealthCheck'],
    [5, 'changeClass'],
    [9, 'changeClass'],
  ]),
  scenario(
    'The end of a restore lifted the cordon of a drain that had just begun',
    [
      [6, 'restore'],
      [10.75, 'scaleDown', 0.9],
    ],
    { dataDisks: false, seed: 2, lagMs: 5_000 },
  ),
  scenario('A health check that held a Talos upgrade and a worker blocked a CA rotation', [
    [4, 'failHealthCheck'],
    [5, 'scaleDown'],
    [6, 'changeTalos', 0.5],
    [9, 'rotateCa'],
  ]),
  scenario('A worker that a budget held blocked a CA rotation', [
    [4, 'guardPods'],
    [5, 'scaleDown'],
    [6, 'rotateCa'],
  ]),
  scenario(
    "A worker that a budget held blocked an operator's replacement of a control-plane machine",
    [
      [5, 'guardPods'],
      [6, 'replaceWorker'],
      [10, 'replaceControlPlaneMachine'],
    ],
    { clusters: [{ size: 'm', workers: POOL_SIZE }] },
  ),
  scenario(
    'A budget held a worker that had no power and no data disk',
    [
      [4, 'guardPods'],
      [5, 'replaceWorker'],
      [9, 'loseWorkerPower'],
    ],
    { dataDisks: false },
  ),
  scenario(
    'A scale-down wiped workers without data disks against their budget',
    [
      [4, 'guardPods'],
      [5, 'scaleDown', 0.9],
    ],
    { dataDisks: false },
  ),
  scenario(
    'A worker without a Node was reset in a scale-down, although it had a claimed volume',
    [
      [12.3113, 'blockNode', 0.5454],
      [15.02125, 'scaleDown', 0.7414],
    ],
    { seed: 24, clusters: [{ size: 'm', workers: 2 }] },
  ),
  scenario('A health check held a worker without power, and its tenant was not told that it is down', [
    [4, 'failHealthCheck'],
    [5, 'changeClass'],
    [11, 'loseWorkerPower'],
  ]),
  scenario('A worker that a budget holds keeps its data disk through a power cut of seven minutes', [
    [4, 'guardPods'],
    [5, 'replaceWorker'],
    [11, 'cutWorkerPower', 0.001],
  ]),
  scenario("A tenant's config change rebooted workers against their budget", [
    [4, 'guardPods'],
    [5, 'changeConfig', 0.0007],
    [20, 'guardPods'],
  ]),
  scenario("A tenant's reboot that a budget holds does not block a CA rotation", [
    [4, 'guardPods'],
    [5, 'changeConfig', 0.0007],
    [20, 'rotateCa'],
  ]),
  scenario(
    'A repair destroyed the claimed volume of a worker whose provider keeps no disks',
    [
      [8, 'loseClaimHolder'],
      [30, 'scaleBack'],
    ],
    { oldAgents: true, clusters: [{ size: 'xs', workers: 4 }] },
  ),
];
