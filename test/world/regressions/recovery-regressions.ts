/** Regression scenarios of restores and rebuilds. */
import type { Scenario } from '../scenario';
import type { Regression } from './regression';

export const RECOVERY_REGRESSIONS: readonly Regression[] = [
  {
    name: 'A rebuild restored an old backup, although etcd had a member that its provider had wrongly reported destroyed',
    scenarios: [
      {
        seed: 2011997,
        lagMs: 60000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 260933, kind: 'isolateMachine', luck: 0.13598415302112699 },
          { at: 528143, kind: 'providerDeniesMachine', luck: 0.34978763991966844 },
          { at: 634960, kind: 'hostOutage', luck: 0.84892638027668 },
        ],
        dataDisks: true,
      },
    ],
  },
  {
    name: 'A live one-machine control plane was rebuilt from an older backup on one signal',
    scenarios: (['hangTalosApi', 'emptyInventory', 'isolatePlatform'] as const).map((kind) => ({
      seed: 1,
      lagMs: 30_000,
      clusters: [{ size: 'xs', workers: 0 }],
      incidents: [{ at: 400_000, kind, luck: 0.0006 }],
    })),
  },
  {
    name: 'A restore took no backup first, and the rebuild after it brought back the writes that it had removed',
    scenarios: [
      {
        seed: 1,
        lagMs: 30_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [{ at: 960_000, kind: 'restoreOldThenLose', luck: 0 }],
      },
    ],
  },
  {
    name: 'A full etcd was defragmented while a snapshot was open',
    scenarios: (['xs', 'm'] as const).map((size) => ({
      seed: 1,
      lagMs: 30_000,
      clusters: [{ size, workers: 0 }],
      incidents: [{ at: 960_000, kind: 'fillEtcdDuringBackup', luck: 0 }],
    })),
  },
  {
    name: 'A restore wiped a healthy etcd after its safety backup had failed',
    // It fails, and it goes on with the waiver.
    scenarios: [0.25, 0.75].map((luck) => ({
      seed: 1,
      lagMs: 30_000,
      clusters: [{ size: 'xs', workers: 0 }],
      incidents: [{ at: 960_000, kind: 'restoreWithFullStore', luck: luck / 997 }],
    })),
  },
  {
    name: 'A restore that could not read its backup could not be cancelled, never failed, and then used a stale safety backup',
    // It is cancelled, it fails, and it goes on once the store is back.
    scenarios: [0.5016, 0.9508, 0.4012].map((luck) => ({
      seed: 1,
      lagMs: 30_000,
      clusters: [{ size: 'xs', workers: 0 }],
      incidents: [{ at: 960_000, kind: 'cancelRestore', luck: luck / 997 }],
    })),
  },
  {
    name: 'No restore is advised while the one machine that the platform reaches answers only now and then',
    scenarios: [
      {
        seed: 9202293,
        lagMs: 60_000,
        clusters: [{ size: 'xl', workers: 0 }],
        incidents: [
          { at: 385_739, kind: 'isolatePlatform', luck: 0.22968814661726356 },
          { at: 416_676, kind: 'slowMachine', luck: 0.606312163406983 },
          { at: 817_595, kind: 'cutFromPlatform', luck: 0.6182642788626254 },
        ],
      },
    ],
  },
  {
    name: 'Without power operations, a live machine is still kept and a lost one is still rebuilt',
    scenarios: (['hangTalosApi', 'emptyInventory', 'isolatePlatform', 'loseControlPlane'] as const).map(
      (kind) => ({
        seed: 2,
        lagMs: 30_000,
        oldAgents: true,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [{ at: 700_000, kind, luck: 0.0006 }],
      }),
    ),
  },
  {
    name: 'After a rollback the template still has the bad patch, which a rebuilt or restored control plane must not get',
    scenarios: ['xs', 'm'].map((size): Scenario => ({
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size, workers: 1 }],
      incidents: [
        { at: 400_000, kind: 'badConfig', luck: 0 },
        { at: 700_000, kind: 'loseControlPlane', luck: 0 },
        { at: 3_000_000, kind: 'rotateCa', luck: 0 },
      ],
    })),
  },
  {
    name: 'A machine wiped for a restore was not wiped again, so its provider got it back with its data',
    scenarios: [
      {
        seed: 115,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [{ at: 1_172_902, kind: 'restore', luck: 0.168 }],
      },
    ],
  },
  {
    name: 'After a reverted upgrade, a lost control plane was restored with the older version and downgraded its worker',
    scenarios: [
      {
        seed: 1377,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 1 }],
        storesDowngrades: true,
        incidents: [
          { at: 70_127, kind: 'rebootMachine', luck: 0.3427812613081187 },
          { at: 131_711, kind: 'changeKubernetes', luck: 0.13977274880744517 },
          { at: 135_179, kind: 'changeKubernetes', luck: 0.3903922117315233 },
          { at: 1_086_910, kind: 'loseControlPlane', luck: 0.389396226266399 },
        ],
      },
    ],
  },
  {
    name: 'Never failed: checks that a restore waits for unreachable machines',
    scenarios: [
      {
        seed: 7,
        lagMs: 5_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 610_000, kind: 'cutFromPlatform', luck: 0.01 },
          { at: 611_000, kind: 'cutFromPlatform', luck: 0.4 },
          { at: 612_000, kind: 'restore', luck: 0.1 },
        ],
      },
    ],
  },
  {
    name: 'The only member was lost during a resize, and the unconfigured new machines prevented its rebuild',
    scenarios: [
      {
        seed: 67866855,
        lagMs: 60000,
        clusters: [
          { size: 'xs', workers: 0 },
          { size: 'xl', workers: 0 },
        ],
        incidents: [
          { at: 477014, kind: 'isolatePlatform', luck: 0.08388720848597586 },
          { at: 616834, kind: 'resize', luck: 0.4287194637581706 },
          { at: 1098812, kind: 'delete', luck: 0.7335150302387774 },
          { at: 1565786, kind: 'loseControlPlane', luck: 0.5485185233410448 },
        ],
      },
    ],
  },
  {
    name: "etcd was lost right after a machine left it, and that machine's reset deadline passed before the restore",
    scenarios: [
      {
        seed: 895103192,
        lagMs: 5000,
        clusters: [{ size: 'xl', workers: 0 }],
        incidents: [
          { at: 458_288, kind: 'cutFromPlatform', luck: 0.15938022057525814 },
          { at: 478_610, kind: 'resize', luck: 0.08775756973773241 },
          { at: 627_720, kind: 'hangTalosApi', luck: 0.9390686452388763 },
          { at: 850_242, kind: 'loseControlPlane', luck: 0.3883050817530602 },
        ],
      },
    ],
  },
  {
    name: 'A quorum loss was blamed on a config, which the machine was then denied after the restore',
    scenarios: [
      {
        seed: 147558373,
        lagMs: 60_000,
        clusters: [
          { size: 'xl', workers: 1 },
          { size: 'm', workers: 0 },
        ],
        incidents: [
          { at: 24_301, kind: 'providerDuplicates', luck: 0.7396126410458237 },
          { at: 50_588, kind: 'hangMachine', luck: 0.33432311937212944 },
          { at: 68_774, kind: 'providerDuplicates', luck: 0.24686828162521124 },
          { at: 134_666, kind: 'providerDuplicates', luck: 0.0364113082177937 },
          { at: 238_213, kind: 'rotateCa', luck: 0.2581093499902636 },
          { at: 240_000, kind: 'rotateCa', luck: 0.8122504132334143 },
          { at: 248_252, kind: 'changeConfig', luck: 0.8331310329958797 },
          { at: 273_285, kind: 'changeConfig', luck: 0.69363909563981 },
          { at: 295_202, kind: 'hangMachine', luck: 0.8159924906212837 },
          { at: 953_629, kind: 'loseControlPlane', luck: 0.9532719999551773 },
        ],
      },
    ],
  },
  {
    name: 'A restore during a Kubernetes upgrade moved a worker ahead of API servers that were not wiped yet',
    scenarios: [
      {
        seed: 147565116,
        lagMs: 5_000,
        clusters: [{ size: 'xl', workers: 1, talosVersion: '1.13.9' }],
        incidents: [
          { at: 72_104, kind: 'rebootMachine', luck: 0.19739054492674768 },
          { at: 466_473, kind: 'lateParts', luck: 0.02125017950311303 },
          { at: 500_394, kind: 'replace', luck: 0.256893377751112 },
          { at: 929_541, kind: 'replace', luck: 0.36306179873645306 },
          { at: 1_255_453, kind: 'changeKubernetes', luck: 0.21040694043040276 },
          { at: 1_289_713, kind: 'restore', luck: 0.004133850336074829 },
        ],
      },
    ],
  },
  {
    name: 'A machine whose CA rotation was rolled back got no config after a restore had wiped it',
    scenarios: [
      {
        seed: 710099,
        lagMs: 60_000,
        clusters: [{ size: 'xl', workers: 0 }],
        incidents: [
          { at: 537_910, kind: 'rotateCa', luck: 0.8591132292058319 },
          { at: 581_451, kind: 'hangTalosApi', luck: 0.49897983367554843 },
          { at: 645_047, kind: 'cutFromPlatform', luck: 0.09393095946870744 },
          { at: 680_211, kind: 'hangTalosApi', luck: 0.09554681601002812 },
          { at: 690_046, kind: 'cutFromPlatform', luck: 0.5064399770926684 },
          { at: 776_479, kind: 'changeTalos', luck: 0.5558611298911273 },
          { at: 916_265, kind: 'blockNode', luck: 0.41746632172726095 },
          { at: 1_307_952, kind: 'restoreOldThenLose', luck: 0.2541951534803957 },
        ],
      },
    ],
  },
  {
    name: 'A machine answered after its provider had denied it, and its cluster was rebuilt during a short partition',
    scenarios: [
      {
        seed: 9101256,
        lagMs: 5_000,
        clusters: [
          { size: 'm', workers: 0 },
          { size: 'xl', workers: 0 },
        ],
        incidents: [
          { at: 15_786, kind: 'slowCalls', luck: 0.7349700357299298 },
          { at: 92_626, kind: 'resize', luck: 0.07963691675104201 },
          { at: 135_784, kind: 'providerDuplicates', luck: 0.029950982192531228 },
          { at: 282_635, kind: 'slowCalls', luck: 0.7187173296697438 },
          { at: 770_544, kind: 'silenceDuringDeletion', luck: 0.9436378434766084 },
          { at: 987_663, kind: 'providerDeniesMachine', luck: 0.06092796637676656 },
        ],
      },
    ],
  },
  {
    name: 'a worker that waits for a control plane on a lost site asks nobody to act',
    scenarios: [
      {
        seed: 52,
        lagMs: 5000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 13_783, kind: 'autoscale', luck: 0 },
          { at: 645_880, kind: 'moveToEmptyProvider', luck: 0.2406392132397741 },
          { at: 786_651, kind: 'loseSite', luck: 0.8923874204047024 },
        ],
      },
    ],
  },
  {
    name: "a restore's operation goes on when it finds that a paused upgrade has timed out",
    scenarios: [
      {
        seed: 1036,
        lagMs: 60_000,
        clusters: [
          { size: 'xl', workers: 0 },
          { size: 'xs', workers: 0 },
        ],
        incidents: [
          { at: 536_805, kind: 'changeTalos', luck: 0.4106287071481347 },
          { at: 619_789, kind: 'pause', luck: 0.12430505850352347 },
          { at: 1_135_453, kind: 'loseControlPlane', luck: 0.37170912814326584 },
        ],
      },
    ],
  },
  {
    name: 'a CA rotation waits while one restore supersedes another',
    scenarios: [
      {
        seed: 8_200_843,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 0, konnectivity: true }],
        incidents: [
          { at: 725_922, kind: 'fillProvider', luck: 0.8200405114330351 },
          { at: 1_033_839, kind: 'rotateCa', luck: 0.7051187115721405 },
          { at: 1_748_548, kind: 'restoreOldThenLose', luck: 0.5612283642403781 },
        ],
      },
    ],
  },
  {
    name: 'a patch that a member got without quorum is not proven for the machines of a restore',
    scenarios: [
      {
        seed: 8_200_698,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 430_576, kind: 'staffRetry', luck: 0.8264209732878953 },
          { at: 555_962, kind: 'badPatch', luck: 0.6639196176547557 },
          { at: 555_963, kind: 'resize', luck: 0.016476110089570284 },
          { at: 788_402, kind: 'repairAfterFault', luck: 0.22041678265668452 },
          { at: 960_471, kind: 'loseControlPlane', luck: 0.7304666466079652 },
        ],
        neverFixed: [],
      },
    ],
  },
  {
    name: 'a patch with which no member was healthy does not become the last good one',
    scenarios: [
      {
        seed: 8_200_955,
        lagMs: 30_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 300_970, kind: 'changeConfig', luck: 0.06275306921452284 },
          { at: 455_730, kind: 'badPatch', luck: 0.683292678790167 },
          { at: 497_160, kind: 'changeConfig', luck: 0.2229043038096279 },
          { at: 894_890, kind: 'changeConfig', luck: 0.20174453384242952 },
        ],
        dataDisks: true,
        neverFixed: [],
      },
    ],
  },
  {
    name: 'a machine that stayed after a cancelled rebuild is destroyed with its cluster',
    scenarios: [
      {
        seed: 8_200_665,
        lagMs: 60_000,
        clusters: [
          { size: 'm', workers: 0 },
          { size: 'xs', workers: 1, isHidden: true },
        ],
        incidents: [
          { at: 7354, kind: 'rollbacks', luck: 0.6946515704039484 },
          { at: 63_207, kind: 'rollbacks', luck: 0.5962032170500606 },
          { at: 111_121, kind: 'rollbacks', luck: 0.4699225870426744 },
          { at: 111_799, kind: 'scaleWorkers', luck: 0.9813862671144307 },
          { at: 355_255, kind: 'emptyInventory', luck: 0.8637283199932426 },
          { at: 517_368, kind: 'drainProvider', luck: 0.8664597091265023 },
          { at: 519_367, kind: 'defragment', luck: 0.10676804324612021 },
          { at: 540_422, kind: 'repair', luck: 0.6582882511429489 },
          { at: 575_256, kind: 'slowServers', luck: 0.7998874951153994 },
          { at: 603_531, kind: 'cutFromPeers', luck: 0.19890682818368077 },
          { at: 626_252, kind: 'hostOutage', luck: 0.979355642804876 },
          { at: 656_579, kind: 'rotateCa', luck: 0.4260245584882796 },
          { at: 948_904, kind: 'patchByReplacement', luck: 0.7211669979151338 },
          { at: 1_005_313, kind: 'repair', luck: 0.779043928720057 },
          { at: 1_036_410, kind: 'repair', luck: 0.995492965914309 },
        ],
      },
    ],
  },
  {
    name: 'a member whose API server crashes by itself during a CA rotation is repaired, and the rotation ends',
    scenarios: [
      {
        seed: 8_200_875,
        lagMs: 30_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 300_000, kind: 'rotateCa', luck: 0 },
          { at: 330_000, kind: 'crashApiServer', luck: 0 },
        ],
      },
    ],
  },
  {
    name: "a bad patch that arrives during the trial of a member's Kubernetes upgrade is rolled back",
    scenarios: [
      {
        seed: 8400051,
        lagMs: 60000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 138127, kind: 'changeKubernetes', luck: 0.7435959621798247 },
          { at: 357820, kind: 'badPatch', luck: 0.9294862523674965 },
        ],
        neverFixed: ['withdraw', 'returnToRelease'],
      },
    ],
  },
  {
    name: 'a bad patch that arrives while a Kubernetes upgrade restarts an API server is rolled back',
    scenarios: [
      {
        seed: 8400148,
        lagMs: 5000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 495079, kind: 'platformMaintenance', luck: 0.36005844036117196 },
          { at: 911838, kind: 'badPatch', luck: 0.2169057393912226 },
        ],
        neverFixed: ['advisedRetry', 'restore'],
      },
    ],
  },
  {
    name: 'a restored machine that started with untried patches returns to the last good ones when its controller manager crashes',
    scenarios: [
      {
        seed: 8500152,
        lagMs: 30000,
        clusters: [
          { size: 'xs', workers: 0 },
          { size: 'xs', workers: 0, isHidden: false },
        ],
        incidents: [
          { at: 62143, kind: 'rollHungPool', luck: 0.07978138490580022 },
          { at: 244303, kind: 'pause', luck: 0.09454553457908332 },
          { at: 430404, kind: 'patchByReplacement', luck: 0.66310730506666 },
          { at: 500994, kind: 'rebootMachine', luck: 0.5682003912515938 },
          { at: 597807, kind: 'failInstalls', luck: 0.444115724414587 },
          { at: 840450, kind: 'rebootMachine', luck: 0.41862030839547515 },
          { at: 856231, kind: 'hangMachine', luck: 0.7663200043607503 },
          { at: 878301, kind: 'loseSite', luck: 0.7930006496608257 },
          { at: 972787, kind: 'hangMachine', luck: 0.554710153490305 },
          { at: 996434, kind: 'hangMachine', luck: 0.30220385477878153 },
          { at: 1064977, kind: 'leaderPatch', luck: 0.9865655626635998 },
          { at: 1116685, kind: 'hangMachine', luck: 0.6867341329343617 },
          { at: 1335602, kind: 'replace', luck: 0.40645132423378527 },
          { at: 1480246, kind: 'rebootMachine', luck: 0.17644061776809394 },
        ],
        dataDisks: true,
        neverFixed: ['retry', 'returnToRelease'],
      },
    ],
  },
  {
    name: 'a worker that joined while the only API server was lost got the Kubernetes version of a waiting upgrade',
    scenarios: [
      {
        seed: 52,
        lagMs: 5000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 13783, kind: 'autoscale', luck: 0 },
          { at: 109190, kind: 'failInstalls', luck: 0.6309714461676776 },
          { at: 385889, kind: 'isolateMachine', luck: 0.21871270728297532 },
          { at: 490705, kind: 'moveToEmptyProvider', luck: 0.4693844874855131 },
          { at: 518207, kind: 'freezes', luck: 0.8387727134395391 },
          { at: 543727, kind: 'freezes', luck: 0.4028316622134298 },
          { at: 576806, kind: 'changeKubernetes', luck: 0.4192539092618972 },
          { at: 579109, kind: 'hangTalosApi', luck: 0.6308263272512704 },
          { at: 611041, kind: 'destroyMachine', luck: 0.4476041498128325 },
          { at: 634690, kind: 'platformMaintenance', luck: 0.15279885032214224 },
          { at: 653855, kind: 'emptyInventory', luck: 0.3153044506907463 },
          { at: 775181, kind: 'lateParts', luck: 0.37719493941403925 },
          { at: 805238, kind: 'providerLies', luck: 0.8388703453820199 },
          { at: 829340, kind: 'hangMachine', luck: 0.4716466595418751 },
          { at: 892737, kind: 'changeTalos', luck: 0.23575537628494203 },
          { at: 1116170, kind: 'loseSite', luck: 0.4138000961393118 },
        ],
      },
    ],
  },
];
