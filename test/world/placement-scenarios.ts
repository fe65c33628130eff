/** Regression scenarios of placement, drains and quotas. `regression-scenarios.ts` says how to add one. */
import type { NamedScenario } from './scenario';

export const PLACEMENT_SCENARIOS: readonly NamedScenario[] = [
  {
    name: 'A restore during a move to an empty provider wiped the only machine, and the cluster stayed down',
    scenario: {
      seed: 768,
      lagMs: 5000,
      clusters: [{ size: 'xs', workers: 1 }],
      incidents: [
        { at: 171869, kind: 'changeKubernetes', luck: 0.17140815663151443 },
        { at: 190815, kind: 'changeConfig', luck: 0.2347706570290029 },
        { at: 428964, kind: 'lateParts', luck: 0.6052150926552713 },
        { at: 549887, kind: 'lateParts', luck: 0.2875866477843374 },
        { at: 656389, kind: 'moveToEmptyProvider', luck: 0.5097299725748599 },
        { at: 830057, kind: 'blockUpgrade', luck: 0.17655493412166834 },
      ],
      isUnattended: true,
    },
  },
  {
    name: 'A recovery that went to a full provider could not be sent to another',
    scenario: {
      seed: 19,
      lagMs: 30000,
      clusters: [{ size: 'xs', workers: 1 }],
      incidents: [
        { at: 71012, kind: 'lateParts', luck: 0.19889127905480564 },
        { at: 483847, kind: 'loseSite', luck: 0.9427255757618695 },
        { at: 488208, kind: 'raiseAlarm', luck: 0.9472151503432542 },
        { at: 670688, kind: 'cutFromPeers', luck: 0.5289392215199769 },
        { at: 721295, kind: 'cutFromPeers', luck: 0.4220455209724605 },
        { at: 932339, kind: 'restoreOldThenLose', luck: 0.030272425152361393 },
        { at: 1138354, kind: 'hangDuringBackup', luck: 0.5200813885312527 },
        { at: 1228029, kind: 'raiseAlarm', luck: 0.26903227902948856 },
      ],
    },
  },
  {
    name: 'A roll destroyed a Ready worker against its budget, because its Talos API hung',
    scenario: {
      seed: 111,
      lagMs: 5000,
      clusters: [{ size: 'xl', workers: 0 }],
      incidents: [
        { at: 26073, kind: 'replace', luck: 0.06892125587910414 },
        { at: 62137, kind: 'replace', luck: 0.6489691757597029 },
        { at: 73868, kind: 'replace', luck: 0.8159327623434365 },
        { at: 95690, kind: 'replace', luck: 0.030181300127878785 },
        { at: 125399, kind: 'destroyMachine', luck: 0.04671568493358791 },
        { at: 262665, kind: 'replace', luck: 0.31338005885481834 },
        { at: 269271, kind: 'destroyMachine', luck: 0.1040886901319027 },
        { at: 362555, kind: 'blockUpgrade', luck: 0.63313631224446 },
        { at: 427710, kind: 'providerDeniesMachine', luck: 0.3905461097601801 },
        { at: 453586, kind: 'rollHungPool', luck: 0.48748862463980913 },
      ],
    },
  },
  {
    name: "A lost site's surviving machine was wiped",
    scenario: {
      seed: 31,
      lagMs: 5000,
      clusters: [{ size: 'xs', workers: 0 }],
      incidents: [
        { at: 27659, kind: 'slowCalls', luck: 0.6387033860664815 },
        { at: 89422, kind: 'providerSlow', luck: 0.33724983781576157 },
        { at: 94255, kind: 'slowCalls', luck: 0.6287141139619052 },
        { at: 128583, kind: 'rotateCa', luck: 0.5583318318240345 },
        { at: 188837, kind: 'rotateCa', luck: 0.5512215355411172 },
        { at: 200952, kind: 'slowCalls', luck: 0.8146045389585197 },
        { at: 255374, kind: 'slowCalls', luck: 0.22881012200377882 },
        { at: 269485, kind: 'providerSlow', luck: 0.8715844647958875 },
        { at: 306976, kind: 'platformMaintenance', luck: 0.07171543617732823 },
        { at: 876590, kind: 'move', luck: 0.19284552475437522 },
        { at: 879956, kind: 'moveToEmptyProvider', luck: 0.19040108285844326 },
        { at: 953740, kind: 'loseSite', luck: 0.8866230978164822 },
      ],
    },
  },
  {
    name: "A tenant exceeded its quota by changing a pool's class back and forth",
    scenario: {
      seed: 195,
      lagMs: 60000,
      clusters: [
        { size: 'xs', workers: 0 },
        { size: 'm', workers: 1 },
      ],
      incidents: [
        { at: 98382, kind: 'rollAtQuota', luck: 0.28028145711869 },
        { at: 442408, kind: 'move', luck: 0.7050068534445018 },
        { at: 561487, kind: 'move', luck: 0.028308187145739794 },
        { at: 794332, kind: 'cutFromPeers', luck: 0.9018325668293983 },
        { at: 816193, kind: 'move', luck: 0.1327201221138239 },
        { at: 944167, kind: 'rebootMachine', luck: 0.9893117737956345 },
        { at: 1217956, kind: 'rebootMachine', luck: 0.7529801244381815 },
      ],
    },
  },
  {
    name: "A removed member returned with the old CAs and signed a worker's certificate, so the worker was power-cycled",
    scenario: {
      seed: 30122062,
      lagMs: 60000,
      clusters: [{ size: 'm', workers: 0 }],
      incidents: [
        { at: 602943, kind: 'providerDeniesMachine', luck: 0.5151117537170649 },
        { at: 684778, kind: 'repair', luck: 0.5060366215184331 },
        { at: 688716, kind: 'rotateCa', luck: 0.8380611736793071 },
        { at: 716794, kind: 'hostOutage', luck: 0.5209494933951646 },
        { at: 764295, kind: 'scaleWorkers', luck: 0.6438313813414425 },
        { at: 998920, kind: 'replaceWithoutProvider', luck: 0.852796922205016 },
      ],
    },
  },
  {
    name: 'A restore whose etcd was lost before it served never ended',
    scenario: {
      seed: 1,
      lagMs: 60000,
      clusters: [{ size: 'm', workers: 0 }],
      incidents: [{ at: 400000, kind: 'loseRestoredEtcd', luck: 0 }],
    },
  },
];
