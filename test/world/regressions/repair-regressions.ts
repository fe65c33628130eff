/** Regression scenarios of repairs, and of machines that join or leave. */
import type { Regression } from './regression';

export const REPAIR_REGRESSIONS: readonly Regression[] = [
  {
    name: 'A power cycle still ran after another voter had failed',
    scenarios: [
      {
        seed: 1,
        lagMs: 5_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [{ at: 600_000, kind: 'faultAfterPowerCycleOrder', luck: 0 }],
      },
    ],
  },
  {
    name: 'No scenario had an operator ask for a reboot or a power cycle that would cost quorum',
    scenarios: [0, 0.9].map((luck) => ({
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size: 'm', workers: 0 }],
      incidents: [{ at: 600_000, kind: 'repairAfterFault', luck: luck / 997 }],
    })),
  },
  {
    name: 'An unwiped machine joined a one-member etcd while its provider destroyed it',
    scenarios: [0, 0.9].map((luck) => ({
      seed: 1,
      lagMs: 30_000,
      clusters: [{ size: 'xs', workers: 0 }],
      incidents: [{ at: 600_000, kind: 'joinerReturnsLate', luck: luck / 997 }],
    })),
  },
  {
    name: 'A member whose Talos API hangs for two hours is power-cycled without a loss of quorum',
    scenarios: [
      {
        seed: 1,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [{ at: 400_000, kind: 'hangTalosApi', luck: 0.0009 }],
      },
    ],
  },
  {
    name: "One probe, a provider's word or a tenant's webhook was enough to skip a backup, or to restart or replace a machine",
    scenarios: (
      [
        ['xs', 'silenceDuringDeletion', 0.0006],
        ['xs', 'providerDeniesMachine', 0.0006],
        ['xs', 'providerDeniesMachine', 0.0009],
        ['m', 'blockNode', 0.0006],
        ['xs', 'slowMachine', 0.0006],
        ['m', 'replaceWithoutProvider', 0.0006],
        ['m', 'hangDuringBackup', 0.0006],
      ] as const
    ).map(([size, kind, luck]) => ({
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size, workers: 0 }],
      incidents: [{ at: 960_000, kind, luck }],
    })),
  },
  {
    name: 'Without discovery, a rebooted member stayed out of etcd, and was rebooted again and replaced',
    scenarios: [true, false].map((isHidden) => ({
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size: 'm', workers: 0, isHidden }],
      incidents: [{ at: 600_000, kind: 'rebootWithoutDiscovery', luck: 0 }],
    })),
  },
  {
    name: 'A machine that could not join without discovery was replaced',
    scenarios: [
      {
        seed: 1,
        lagMs: 5_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 600_000, kind: 'blockDiscovery', luck: 0 },
          { at: 610_000, kind: 'resize', luck: 0.0005 },
        ],
      },
    ],
  },
  {
    name: "An operator's repairs and defragmentations end, also when they overlap each other and a hung machine",
    scenarios: (['xs', 'm'] as const).map((size) => ({
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size, workers: 0 }],
      incidents: [
        ...[0.0001, 0.0005, 0.0002].map((luck, index) => ({
          at: 600_000 + index * 200_000,
          kind: 'repair' as const,
          luck,
        })),
        { at: 1_005_000, kind: 'defragment', luck: 0 },
        { at: 1_300_000, kind: 'defragment', luck: 0 },
        { at: 1_305_000, kind: 'hangMachine', luck: 0 },
        { at: 1_320_000, kind: 'repair', luck: 0.0005 },
      ],
    })),
  },
  {
    name: "An operator's power cycle of the only voter ran just after a joining machine had become the second",
    scenarios: [
      {
        seed: 9401804,
        lagMs: 30_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 270_144, kind: 'resize', luck: 0.9633715189993382 },
          { at: 332_142, kind: 'repair', luck: 0.8431502601597458 },
        ],
      },
    ],
  },
  {
    name: 'A resize removed the machine on which etcd was being bootstrapped',
    scenarios: [
      {
        seed: 25,
        lagMs: 30_000,
        clusters: [
          { size: 'xl', workers: 0 },
          { size: 'm', workers: 0 },
        ],
        incidents: [{ at: 59_504, kind: 'resize', luck: 0.928 }],
      },
    ],
  },
  {
    name: 'A machine that vanished in its upgrade was never replaced',
    scenarios: [
      {
        seed: 299,
        lagMs: 5_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 738_100, kind: 'changeTalos', luck: 0.143 },
          { at: 779_188, kind: 'rebootMachine', luck: 0.816 },
          { at: 860_248, kind: 'destroyMachine', luck: 0.939 },
        ],
      },
    ],
  },
  {
    name: 'A requested replacement ran while etcd was being bootstrapped on that machine',
    scenarios: [
      {
        seed: 1755,
        lagMs: 5_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 46_143, kind: 'changeTalos', luck: 0.553 },
          { at: 55_289, kind: 'replace', luck: 0.846 },
        ],
      },
    ],
  },
  {
    name: 'A worker that hung used up the time in which the control plane could have been wiped',
    scenarios: [
      {
        seed: 1373,
        lagMs: 30_000,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [{ at: 300_000, kind: 'hangMachine', luck: 0.6 }],
      },
    ],
  },
  {
    name: 'The response to a first config was lost, and the machine was released during installation, with its secrets',
    scenarios: [
      {
        seed: 91031,
        lagMs: 30_000,
        clusters: [
          { size: 'xs', workers: 0 },
          { size: 'xs', workers: 0 },
        ],
        incidents: [
          { at: 17_096, kind: 'lostAnswers', luck: 0.10891985637135804 },
          { at: 42_239, kind: 'resize', luck: 0.3589541760738939 },
        ],
      },
    ],
  },
  {
    name: 'The server crashed before recording the bootstrap, so a replaced machine was wiped without leaving etcd',
    scenarios: [
      {
        seed: 2121,
        lagMs: 60_000,
        clusters: [
          { size: 'm', workers: 0 },
          { size: 'm', workers: 1 },
        ],
        incidents: [
          { at: 2055, kind: 'lostAnswers', luck: 0.13198177912272513 },
          { at: 8269, kind: 'replace', luck: 0.3996050893329084 },
          { at: 25_246, kind: 'deaths', luck: 0.5016123119276017 },
        ],
      },
    ],
  },
  {
    name: 'The pinned machine hung after a bootstrap call of unknown outcome, and could never leave an etcd that did not exist',
    scenarios: [
      {
        seed: 67867853,
        lagMs: 5000,
        clusters: [
          { size: 'm', workers: 0 },
          { size: 'xl', workers: 0 },
        ],
        incidents: [
          { at: 17690, kind: 'deaths', luck: 0.6800024779513478 },
          { at: 47392, kind: 'conflicts', luck: 0.19913394004106522 },
          { at: 149552, kind: 'hangMachine', luck: 0.2676036807242781 },
        ],
      },
    ],
  },
  {
    name: 'A replaced machine came back, joined the etcd of its replacement, and was then destroyed',
    scenarios: [
      {
        seed: 299635870,
        lagMs: 60000,
        clusters: [{ size: 'xs', workers: 0, talosVersion: '1.13.9' }],
        storesDowngrades: true,
        incidents: [
          { at: 48_751, kind: 'hangMachine', luck: 0.22297449852339923 },
          { at: 687_407, kind: 'changeKubernetes', luck: 0.30762796103954315 },
          { at: 714_841, kind: 'changeKubernetes', luck: 0.37382273469120264 },
          { at: 745_015, kind: 'hostOutage', luck: 0.9312075963243842 },
          { at: 898_450, kind: 'isolateMachine', luck: 0.8409923729486763 },
        ],
      },
    ],
  },
  {
    name: 'A machine joined etcd while it was being removed, and its reset deadline passed before the member could go',
    scenarios: [
      {
        seed: 684089423,
        lagMs: 30000,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [
          { at: 469_431, kind: 'providerLies', luck: 0.27151873614639044 },
          { at: 674_277, kind: 'resize', luck: 0.5176164184231311 },
          { at: 797_159, kind: 'destroyMachine', luck: 0.28235651599243283 },
          { at: 814_555, kind: 'resize', luck: 0.6007701531052589 },
          { at: 817_306, kind: 'hostOutage', luck: 0.4418708358425647 },
        ],
      },
    ],
  },
  {
    name: 'A user has the only control-plane machine replaced while it runs, cut off from the platform',
    scenarios: [
      {
        seed: 895101754,
        lagMs: 30000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 268_689, kind: 'isolatePlatform', luck: 0.009993357118219137 },
          { at: 1_210_801, kind: 'replace', luck: 0.3533154984470457 },
        ],
      },
    ],
  },
  {
    name: 'A suspended server sent a first config to a machine that had been wiped meanwhile',
    scenarios: [
      {
        seed: 147558710,
        lagMs: 60_000,
        clusters: [
          { size: 'm', workers: 0 },
          { size: 'xs', workers: 1 },
        ],
        incidents: [{ at: 2_779, kind: 'freezes', luck: 0.7699605792295188 }],
      },
    ],
  },
  {
    name: 'With both workers lost, the unhealthy limit also refused a requested replacement',
    scenarios: [
      {
        seed: 147566818,
        lagMs: 5_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 352_917, kind: 'destroyMachine', luck: 0.9467755085788667 },
          { at: 579_115, kind: 'destroyMachine', luck: 0.40266195335425436 },
          { at: 629_111, kind: 'destroyMachine', luck: 0.2264808234758675 },
          { at: 675_486, kind: 'hangMachine', luck: 0.6843220968730748 },
          { at: 798_987, kind: 'hangMachine', luck: 0.0640030603390187 },
          { at: 808_344, kind: 'scaleWorkers', luck: 0.1193169723264873 },
          { at: 880_594, kind: 'destroyMachine', luck: 0.1603464549407363 },
          { at: 999_646, kind: 'destroyMachine', luck: 0.9398518342059106 },
          { at: 1_308_229, kind: 'destroyMachine', luck: 0.06465372908860445 },
          { at: 1_365_576, kind: 'scaleWorkers', luck: 0.15717838215641677 },
        ],
      },
    ],
  },
  {
    name: 'A requested worker replacement waited for an earlier replacement that was lost too',
    scenarios: [
      {
        seed: 831103656,
        lagMs: 5_000,
        clusters: [
          { size: 'm', workers: 0 },
          { size: 'xs', workers: 1 },
        ],
        incidents: [
          { at: 13_869, kind: 'scaleWorkers', luck: 0.606851531425491 },
          { at: 79_257, kind: 'destroyMachine', luck: 0.4850541902706027 },
          { at: 80_762, kind: 'changeTalos', luck: 0.9219904029741883 },
          { at: 83_476, kind: 'scaleWorkers', luck: 0.2704324838705361 },
          { at: 92_986, kind: 'scaleWorkers', luck: 0.07013463927432895 },
          { at: 125_667, kind: 'destroyMachine', luck: 0.2744404573459178 },
          { at: 174_094, kind: 'destroyMachine', luck: 0.09168934030458331 },
          { at: 198_543, kind: 'scaleWorkers', luck: 0.6171538489870727 },
          { at: 202_058, kind: 'destroyMachine', luck: 0.19923681998625398 },
          { at: 252_258, kind: 'destroyMachine', luck: 0.7643070109188557 },
          { at: 268_971, kind: 'destroyMachine', luck: 0.9224203058984131 },
        ],
      },
    ],
  },
  {
    name: 'A worker whose answer to its first config was lost was destroyed while it installed',
    scenarios: [
      {
        seed: 9100545,
        lagMs: 30_000,
        clusters: [
          { size: 'm', workers: 0 },
          { size: 'm', workers: 0 },
        ],
        incidents: [
          { at: 87_291, kind: 'lostAnswers', luck: 0.20498053077608347 },
          { at: 104_106, kind: 'scaleWorkers', luck: 0.994776604231447 },
          { at: 111_029, kind: 'scaleWorkers', luck: 0.7432348639704287 },
          { at: 155_554, kind: 'scaleWorkers', luck: 0.35063229547813535 },
          { at: 157_404, kind: 'cutFromPlatform', luck: 0.3573327846825123 },
          { at: 157_734, kind: 'delete', luck: 0.751219772035256 },
          { at: 244_292, kind: 'resize', luck: 0.932123753009364 },
          { at: 299_763, kind: 'resize', luck: 0.9162992746569216 },
          { at: 548_945, kind: 'delete', luck: 0.39076442224904895 },
          { at: 588_813, kind: 'scaleWorkers', luck: 0.3063301551155746 },
          { at: 827_948, kind: 'delete', luck: 0.7513984094839543 },
          { at: 1_417_729, kind: 'restore', luck: 0.4523381993640214 },
        ],
      },
    ],
  },
  {
    name: 'A rollback rebooted one voter while another was down and being replaced',
    scenarios: [
      {
        seed: 9600738,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 320_606, kind: 'changeConfig', luck: 0.5044269631616771 },
          { at: 438_329, kind: 'blockNode', luck: 0.9727760257665068 },
          { at: 494_859, kind: 'isolatePlatform', luck: 0.7428540524560958 },
          { at: 883_275, kind: 'hostOutage', luck: 0.34873167099431157 },
          { at: 1_185_607, kind: 'repair', luck: 0.6489519223105162 },
        ],
      },
    ],
  },
  {
    name: 'Installations fail for 45 minutes, and the same machines install afterwards',
    scenarios: [
      {
        seed: 1,
        lagMs: 0,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [{ at: 0, kind: 'failInstallsAlone', luck: 0.999 }],
      },
    ],
  },
  {
    name: 'The replacement of a lost member cannot be installed, while its provider is offline and answers are lost',
    scenarios: [
      {
        seed: 2,
        lagMs: 30_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 300_000, kind: 'failInstalls', luck: 0.3 },
          { at: 310_000, kind: 'replace', luck: 0 },
          { at: 480_000, kind: 'providerAway', luck: 0.5 },
          { at: 700_000, kind: 'lostAnswers', luck: 0.9 },
        ],
      },
    ],
  },
  {
    name: 'A worker waits for an extension service until Talos reboots it',
    scenarios: [
      {
        seed: 1,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 2 }],
        incidents: [{ at: 360_000, kind: 'blockBoot', luck: 0.0005 }],
      },
    ],
  },
  {
    name: 'An autoscaler beside upgrades and repairs',
    scenarios: [
      {
        seed: 1,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 2, isHidden: true }],
        incidents: [
          { at: 240_000, kind: 'autoscale', luck: 0 },
          { at: 360_000, kind: 'changeTalos', luck: 0.0009 },
          { at: 720_000, kind: 'changeConfig', luck: 0.0009 },
          { at: 1_080_000, kind: 'hangMachine', luck: 0.99 },
        ],
      },
    ],
  },
  {
    name: 'The autoscaler shrinks a pool to nothing beside a dead, protected worker',
    scenarios: [
      {
        seed: 3,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 2 }],
        incidents: [
          { at: 300_000, kind: 'replaceWorker', luck: 0 },
          { at: 305_000, kind: 'loseWorkerPower', luck: 0 },
          { at: 345_000, kind: 'protectWorker', luck: 0 },
          { at: 360_000, kind: 'autoscale', luck: 0 },
        ],
      },
    ],
  },
  {
    name: 'A pool shrinks while a wiped worker with a local volume awaits its destruction',
    scenarios: [
      {
        seed: 8200830,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 2 }],
        incidents: [
          { at: 15_406, kind: 'deaths', luck: 0.16872122674249113 },
          { at: 246_654, kind: 'rollPool', luck: 0.9819485431071371 },
          { at: 746_860, kind: 'scaleDown', luck: 0.793777281884104 },
        ],
      },
    ],
  },
  {
    name: 'After an advised move, a pending upgrade fails on a successor that an operator must remove',
    scenarios: [
      {
        seed: 665,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 0, isHidden: false }],
        incidents: [],
        replacement: {
          way: 'a resize to s',
          phase: 'installing',
          fault: { of: 'release', kind: 'boot' },
          command: { kind: 'loseSite', luck: 0.4119252220261842 },
        },
      },
    ],
  },
  {
    name: 'a rollback counted as ended while the failed controller manager was ready between two crashes',
    scenarios: [
      {
        seed: 8400062,
        lagMs: 60000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 698242, kind: 'leaderPatch', luck: 0.2138721279334277 },
          { at: 860346, kind: 'slowCalls', luck: 0.7308754131663591 },
          { at: 886282, kind: 'hangTalosApi', luck: 0.014996907440945506 },
          { at: 898102, kind: 'slowCalls', luck: 0.49421976297162473 },
        ],
        neverFixed: ['patch'],
      },
    ],
  },
  {
    name: "the hold on a worker's data was not recorded while its cluster's upgrade was queued",
    scenarios: [
      {
        seed: 8500572,
        lagMs: 5000,
        clusters: [
          { size: 'm', workers: 2 },
          { size: 'm', workers: 1 },
        ],
        incidents: [
          { at: 88573, kind: 'rollPool', luck: 0.02730348939076066 },
          { at: 388941, kind: 'staffRestore', luck: 0.09194102045148611 },
          { at: 424859, kind: 'providerFails', luck: 0.09708314016461372 },
          { at: 483690, kind: 'convertClusters', luck: 0 },
          { at: 524298, kind: 'slowCalls', luck: 0.5620858918409795 },
          { at: 595606, kind: 'staffRetry', luck: 0.9266896359622478 },
          { at: 649956, kind: 'platformMaintenance', luck: 0.05125198094174266 },
          { at: 658386, kind: 'lostAnswers', luck: 0.2875476505141705 },
          { at: 688037, kind: 'changeKubernetes', luck: 0.04691964015364647 },
          { at: 704929, kind: 'lateParts', luck: 0.0072093510534614325 },
          { at: 773340, kind: 'fullQueue', luck: 0.8200893248431385 },
          { at: 791422, kind: 'repairAfterFault', luck: 0.2920249290764332 },
          { at: 797643, kind: 'providerAway', luck: 0.2958231042139232 },
          { at: 962531, kind: 'guardPods', luck: 0.9784122256096452 },
          { at: 962531, kind: 'failHealthCheck', luck: 0.14785574469715357 },
          { at: 985328, kind: 'providerFails', luck: 0.03357549291104078 },
          { at: 1022531, kind: 'changeClass', luck: 0.7050953118596226 },
          { at: 1149088, kind: 'scaleDown', luck: 0.7557795352768153 },
          { at: 1453234, kind: 'lateParts', luck: 0.5886052988935262 },
          { at: 1474995, kind: 'lostAnswers', luck: 0.12386174849234521 },
          { at: 1605556, kind: 'loseWorkerPower', luck: 0.8370134248398244 },
          { at: 1674026, kind: 'loseWorkerPower', luck: 0.9420935402158648 },
          { at: 1874691, kind: 'rotateCa', luck: 0.08218783931806684 },
        ],
        dataDisks: true,
      },
    ],
  },
  {
    name: 'the replacement of a worker that was already gone held up that of a control-plane machine',
    scenarios: [
      {
        seed: 8500188,
        lagMs: 60000,
        clusters: [{ size: 'm', workers: 2 }],
        incidents: [
          { at: 61018, kind: 'cutFromPlatform', luck: 0.7357926636468619 },
          { at: 170570, kind: 'rotateCa', luck: 0.6763806424569339 },
          { at: 207353, kind: 'move', luck: 0.009290200658142567 },
          { at: 228983, kind: 'cutFromPlatform', luck: 0.10118166473694146 },
          { at: 337507, kind: 'rollPool', luck: 0.12611384061165154 },
          { at: 407457, kind: 'move', luck: 0.4060830515809357 },
          { at: 429836, kind: 'replaceWorker', luck: 0.08581764320842922 },
          { at: 532163, kind: 'move', luck: 0.48972816579043865 },
          { at: 589290, kind: 'protectWorker', luck: 0.45865883375518024 },
          { at: 707279, kind: 'replaceControlPlaneMachine', luck: 0.9220114646013826 },
        ],
        dataDisks: true,
      },
    ],
  },
  {
    name: 'a restore ended the backup waiver of a pending reboot, and nobody synced again as the status advised',
    scenarios: [
      {
        seed: 8500806,
        lagMs: 30000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 25936, kind: 'changeConfig', luck: 0.6480546104721725 },
          { at: 67378, kind: 'lostAnswers', luck: 0.6344846317078918 },
          { at: 167903, kind: 'cutFromPlatform', luck: 0.20617787982337177 },
          { at: 235962, kind: 'rollAtQuota', luck: 0.5883501663338393 },
          { at: 293467, kind: 'autoscale', luck: 0 },
          { at: 460436, kind: 'raiseAlarm', luck: 0.5150623226072639 },
          { at: 467354, kind: 'lostAnswers', luck: 0.3144321341533214 },
          { at: 512265, kind: 'lostAnswers', luck: 0.18148694513365626 },
          { at: 624658, kind: 'raiseAlarm', luck: 0.3626913905609399 },
          { at: 651866, kind: 'hangMachine', luck: 0.10605538985691965 },
          { at: 701806, kind: 'raiseAlarm', luck: 0.5377928768284619 },
          { at: 749731, kind: 'changeConfig', luck: 0.6504173930734396 },
          { at: 811826, kind: 'destroyMachine', luck: 0.8044343506917357 },
          { at: 827946, kind: 'pause', luck: 0.8037808451335877 },
          { at: 1106799, kind: 'restoreOldThenLose', luck: 0.775319246109575 },
        ],
      },
    ],
  },
  {
    name: 'a member that was gone and one without an API server kept each other from being replaced',
    scenarios: [
      {
        seed: 1189,
        lagMs: 60000,
        clusters: [
          { size: 'm', workers: 1, konnectivity: false },
          { size: 'm', workers: 1, konnectivity: false },
        ],
        incidents: [
          { at: 108947, kind: 'move', luck: 0.5856546589639038 },
          { at: 202495, kind: 'destroyMachine', luck: 0.5763475680723786 },
          { at: 263729, kind: 'isolateMachine', luck: 0.8088579219765961 },
          { at: 265810, kind: 'isolatePlatform', luck: 0.5015958794392645 },
          { at: 266806, kind: 'emptyInventory', luck: 0.5098233239259571 },
          { at: 325279, kind: 'platformMaintenance', luck: 0.003236155491322279 },
          { at: 342237, kind: 'rotateIdentity', luck: 0.698100556852296 },
          { at: 374980, kind: 'move', luck: 0.7309670643880963 },
          { at: 475442, kind: 'destroyMachine', luck: 0.24472885159775615 },
          { at: 540772, kind: 'providerSlow', luck: 0.1561338643077761 },
          { at: 605198, kind: 'move', luck: 0.14521571178920567 },
          { at: 753441, kind: 'badRelease', luck: 0.11618997436016798 },
          { at: 796192, kind: 'providerDeniesMachine', luck: 0.755589592969045 },
          { at: 805633, kind: 'destroyMachine', luck: 0.4305022354237735 },
          { at: 826469, kind: 'crashApiServer', luck: 0.11618997436016798 },
          { at: 842235, kind: 'destroyMachine', luck: 0.06336452183313668 },
          { at: 856745, kind: 'slowMachine', luck: 0.3587440853007138 },
          { at: 983714, kind: 'hangMachine', luck: 0.27074187714606524 },
          { at: 1457885, kind: 'providerSlow', luck: 0.5860402323305607 },
          { at: 1483442, kind: 'destroyMachine', luck: 0.82106021232903 },
        ],
        neverFixed: ['upgradeKubernetes'],
      },
    ],
  },
];
