/** Regression scenarios of configs, upgrades and CA rotations. */
import type { Regression } from './regression';

export const ROLLOUT_REGRESSIONS: readonly Regression[] = [
  {
    name: 'An autoscaled pool got no surge worker, so its change of class never ended',
    scenarios: [
      {
        seed: 5003,
        lagMs: 60000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 39778, kind: 'autoscale', luck: 0 },
          { at: 103217, kind: 'retryUpgrade', luck: 0.6334459483623505 },
          { at: 171025, kind: 'slowLearners', luck: 0.1234347636345774 },
          { at: 203586, kind: 'resize', luck: 0.39466403680853546 },
          { at: 216213, kind: 'retryUpgrade', luck: 0.06597331631928682 },
          { at: 255477, kind: 'rollPool', luck: 0.927282354561612 },
          { at: 283462, kind: 'retryUpgrade', luck: 0.5500778902787715 },
          { at: 726891, kind: 'changeTalos', luck: 0.9795547667890787 },
          { at: 757150, kind: 'destroyMachine', luck: 0.8303128469269723 },
          { at: 809957, kind: 'changeConfig', luck: 0.7553464635275304 },
          { at: 815373, kind: 'unlistMachine', luck: 0.6567171574570239 },
        ],
      },
    ],
  },
  {
    name: "A kubelet's upgrade counted as done before the new kubelet replaced the API server, so two were down together",
    scenarios: [
      {
        seed: 1,
        lagMs: 5_000,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [
          { at: 400_000, kind: 'changeTalos', luck: 0.0009 },
          { at: 1_200_000, kind: 'changeKubernetes', luck: 0.0009 },
        ],
      },
    ],
  },
  {
    name: 'A good config was rolled back because a Node was missing, and its rollout halted for good',
    scenarios: [
      {
        seed: 1,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 600_000, kind: 'changeConfig', luck: 0 },
          { at: 603_000, kind: 'blockNode', luck: 0.0004 },
        ],
        forbidsHalt: true,
      },
    ],
  },
  {
    name: 'A rollout halted for good after a rollback that cured nothing, because the machine only lacked discovery',
    scenarios: [
      {
        seed: 1,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 600_000, kind: 'blockDiscovery', luck: 0 },
          { at: 610_000, kind: 'changeConfig', luck: 0.0009 },
        ],
        forbidsHalt: true,
      },
    ],
  },
  {
    name: 'The window closes during a platform patch with and without a reboot, a Talos upgrade and a Kubernetes upgrade',
    scenarios: [0.1, 0.3, 0.6, 0.9].map((luck) => ({
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size: 'm', workers: 1 }],
      incidents: [
        { at: 600_000, kind: 'platformMaintenance', luck: luck / 997 },
        { at: 1_300_000, kind: 'destroyMachine', luck: 0 },
      ],
    })),
  },
  {
    name: 'The Kubernetes version changed between the first configs of a new cluster: a kubelet was newer than an API server',
    scenarios: [
      {
        seed: 770_171,
        lagMs: 60_000,
        clusters: [{ size: 'xl', workers: 0, talosVersion: '1.13.9' }],
        storesDowngrades: true,
        incidents: [
          { at: 23020, kind: 'freezes', luck: 0.9508554439526051 },
          { at: 70461, kind: 'changeKubernetes', luck: 0.4371728824917227 },
          { at: 274679, kind: 'changeKubernetes', luck: 0.647462863009423 },
        ],
      },
    ],
  },
  {
    name: 'An update to an older Talos never finished',
    scenarios: [
      {
        seed: 191,
        lagMs: 5_000,
        clusters: [{ size: 'm', workers: 0 }],
        storesDowngrades: true,
        incidents: [
          { at: 123_628, kind: 'changeTalos', luck: 0.39 },
          { at: 156_002, kind: 'changeTalos', luck: 0.072 },
        ],
      },
    ],
  },
  {
    name: 'A Kubernetes change reached all machines during bootstrap, so kubelets were ahead of API servers',
    scenarios: [
      {
        seed: 9052,
        lagMs: 30_000,
        clusters: [
          { size: 'xs', workers: 0, talosVersion: '1.13.9' },
          { size: 'm', workers: 0, talosVersion: '1.13.9' },
        ],
        incidents: [
          { at: 34_469, kind: 'deaths', luck: 0.842 },
          { at: 122_624, kind: 'changeKubernetes', luck: 0.733 },
        ],
      },
    ],
  },
  {
    name: 'Never failed: covers a Talos version that is lowered during its upgrade, which random runs rarely draw',
    scenarios: [
      {
        seed: 5,
        lagMs: 60000,
        clusters: [{ size: 'xl', workers: 0 }],
        storesDowngrades: true,
        incidents: [
          { at: 145189, kind: 'changeTalos', luck: 0.3094136731233448 },
          { at: 185732, kind: 'changeTalos', luck: 0.0652580102905631 },
        ],
      },
    ],
  },
  {
    name: 'Never failed: covers a Kubernetes downgrade request, which random runs rarely draw',
    scenarios: [
      {
        seed: 1,
        lagMs: 30_000,
        clusters: [{ size: 'xs', workers: 0, talosVersion: '1.13.9' }],
        storesDowngrades: true,
        incidents: [
          { at: 180_000, kind: 'changeKubernetes', luck: 0.1 },
          { at: 600_000, kind: 'changeKubernetes', luck: 0.9 },
        ],
      },
    ],
  },
  {
    name: 'A halted Talos upgrade blocked a CA rotation without saying so',
    scenarios: [
      {
        seed: 67861542,
        lagMs: 60000,
        clusters: [{ size: 'xl', workers: 0 }],
        incidents: [
          { at: 234416, kind: 'rollbacks', luck: 0.6388326196465641 },
          { at: 236019, kind: 'changeTalos', luck: 0.3388682873919606 },
          { at: 439924, kind: 'rotateCa', luck: 0.288351847557351 },
        ],
      },
    ],
  },
  {
    name: "A partition during a Kubernetes upgrade rolled back the config that carried kube-proxy's new version",
    scenarios: [
      {
        // In a patch upgrade, the kubelet has the new version before kube-proxy.
        seed: 31290190,
        lagMs: 30_000,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [
          { at: 294_108, kind: 'cutFromPeers', luck: 0.36787555646151304 },
          { at: 516_756, kind: 'changeKubernetes', luck: 0.10383757948875427 },
          { at: 857_959, kind: 'cutFromPeers', luck: 0.6618694618809968 },
          { at: 1_069_174, kind: 'cutFromPeers', luck: 0.1473958275746554 },
        ],
      },
      {
        seed: 889108684,
        lagMs: 60_000,
        clusters: [
          { size: 'm', workers: 1, talosVersion: '1.13.9' },
          { size: 'xs', workers: 1, talosVersion: '1.13.9' },
        ],
        incidents: [
          { at: 75_929, kind: 'discoveryAway', luck: 0.0403423544485122 },
          { at: 279_910, kind: 'rollbacks', luck: 0.6171599426306784 },
          { at: 301_024, kind: 'changeKubernetes', luck: 0.23748042713850737 },
          { at: 443_710, kind: 'cutFromPeers', luck: 0.9016904206946492 },
          { at: 453_327, kind: 'lateParts', luck: 0.17472202866338193 },
          { at: 498_727, kind: 'lostAnswers', luck: 0.9318302944302559 },
          { at: 634_719, kind: 'rollbacks', luck: 0.7744646831415594 },
          { at: 675_920, kind: 'lostAnswers', luck: 0.873490451136604 },
          { at: 679_611, kind: 'rollbacks', luck: 0.16377827525138855 },
          { at: 727_505, kind: 'rollbacks', luck: 0.3666087568271905 },
          { at: 888_973, kind: 'cutFromPeers', luck: 0.8067581742070615 },
          { at: 890_805, kind: 'cutFromPeers', luck: 0.5238789496943355 },
        ],
      },
    ],
  },
  {
    name: 'A CA rotation went on while the provider denied the only machine, which was locked out when it returned',
    scenarios: [
      {
        seed: 9501539,
        lagMs: 60_000,
        clusters: [{ size: 'xs', workers: 0 }],
        incidents: [
          { at: 278_601, kind: 'hostOutage', luck: 0.07482765079475939 },
          { at: 279_000, kind: 'rotateCa', luck: 0.6242767863441259 },
          { at: 394_192, kind: 'providerDeniesMachine', luck: 0.9531938957516104 },
        ],
      },
    ],
  },
  {
    name: 'A CA rotation went on while the provider denied a worker, which then could not be wiped',
    scenarios: [
      {
        seed: 9700155,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [
          { at: 457_240, kind: 'hangTalosApi', luck: 0.9001447847113013 },
          { at: 563_418, kind: 'rotateCa', luck: 0.40581935457885265 },
          { at: 621_955, kind: 'providerDeniesMachine', luck: 0.7737847003154457 },
        ],
      },
    ],
  },
  {
    name: 'A scheduler that started slowly during a CA rotation halted it, and with it a new worker',
    scenarios: [
      {
        seed: 28200231,
        lagMs: 60_000,
        clusters: [
          { size: 'xl', workers: 0 },
          { size: 'xs', workers: 0 },
        ],
        incidents: [
          { at: 86_596, kind: 'scaleWorkers', luck: 0.042040924774482846 },
          { at: 91_470, kind: 'replace', luck: 0.660568029852584 },
          { at: 125_891, kind: 'scaleWorkers', luck: 0.34970162995159626 },
          { at: 146_957, kind: 'rotateCa', luck: 0.27994338143616915 },
          { at: 238_228, kind: 'scaleWorkers', luck: 0.2726377279032022 },
          { at: 244_828, kind: 'lateParts', luck: 0.13616487034596503 },
          { at: 249_059, kind: 'scaleWorkers', luck: 0.10541453352198005 },
          { at: 253_155, kind: 'scaleWorkers', luck: 0.5823471446055919 },
          { at: 263_426, kind: 'replace', luck: 0.1375712938606739 },
          { at: 297_835, kind: 'scaleWorkers', luck: 0.41582251037470996 },
        ],
      },
    ],
  },
  {
    name: 'A Kubernetes upgrade stayed halted after a restore had cured its member, and a move waited for it',
    scenarios: [
      {
        seed: 5011371,
        lagMs: 60_000,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [
          { at: 360_000, kind: 'changeKubernetes', luck: 0.0005 },
          { at: 365_000, kind: 'blockNode', luck: 0.55 },
          { at: 700_000, kind: 'move', luck: 0.0009 },
          { at: 1_260_000, kind: 'restore', luck: 0 },
        ],
      },
    ],
  },
  {
    name: 'A full etcd counted as a fault of its machines, so a move removed members before their successors came',
    scenarios: [
      {
        seed: 8200583,
        lagMs: 60000,
        clusters: [{ size: 'm', workers: 0 }],
        incidents: [
          { at: 233395, kind: 'raiseAlarm', luck: 0.4983483620453626 },
          { at: 253144, kind: 'move', luck: 0.7340178969316185 },
          { at: 282590, kind: 'raiseAlarm', luck: 0.05301497224718332 },
        ],
        dataDisks: true,
      },
    ],
  },
  {
    name: 'One lost probe of a serving machine with a hung Talos API was reported as planned downtime',
    scenarios: [
      {
        seed: 8200586,
        lagMs: 60000,
        clusters: [{ size: 'm', workers: 2, konnectivity: true }],
        incidents: [
          { at: 75416, kind: 'resize', luck: 0.4470938940066844 },
          { at: 192309, kind: 'resize', luck: 0.1836803941987455 },
          { at: 286934, kind: 'providerFails', luck: 0.32162435888312757 },
          { at: 451213, kind: 'rotateCa', luck: 0.805491004139185 },
          { at: 636012, kind: 'slowMachine', luck: 0.14574339473620057 },
        ],
      },
    ],
  },
  {
    name: 'The reset of a platform upgrade succeeded while a worker still awaited the release that it returned to',
    scenarios: [
      {
        seed: 8300101,
        lagMs: 5000,
        clusters: [{ size: 'xs', workers: 1, isHidden: true }],
        incidents: [
          { at: 241540, kind: 'failInstalls', luck: 0.4067721478641033 },
          { at: 558689, kind: 'platformMaintenance', luck: 0.8242107478436083 },
          { at: 575155, kind: 'changeKubernetes', luck: 0.7620179117657244 },
          { at: 636146, kind: 'patchByReplacement', luck: 0.5055367439053953 },
        ],
      },
    ],
  },
  {
    name: 'A patch that crashes the leader went to every member with a phase of a CA rotation',
    scenarios: [
      {
        seed: 8300244,
        lagMs: 30000,
        clusters: [{ size: 'xl', workers: 0 }],
        incidents: [
          { at: 201214, kind: 'rotateCa', luck: 0.18190240673720837 },
          { at: 1111185, kind: 'leaderPatch', luck: 0.9591467862483114 },
        ],
        neverFixed: [],
      },
    ],
  },
  {
    name: "A backup from before a restore's request passed for its safety backup, because the worker's clock was behind",
    scenarios: [
      {
        seed: 2671,
        lagMs: 60000,
        clusters: [{ size: 'm', workers: 0, isHidden: false }],
        incidents: [],
        replacement: {
          way: "a member's requested replacement",
          phase: 'requested',
          fault: { of: 'patch', kind: 'scheduler' },
          command: { kind: 'changeKubernetes', luck: 0.1898275667335838 },
        },
        neverFixed: ['retry', 'restore'],
      },
    ],
  },
  {
    name: "A start of maintenance let a tenant's change succeed while a budget blocked its reboot",
    scenarios: [
      {
        seed: 8500847,
        lagMs: 30000,
        clusters: [{ size: 'm', workers: 1 }],
        incidents: [
          { at: 634, kind: 'changeConfig', luck: 0.8495111716911197 },
          { at: 78422, kind: 'hangMachine', luck: 0.6043944817502052 },
          { at: 201370, kind: 'hangMachine', luck: 0.41801252239383757 },
          { at: 214337, kind: 'rollPool', luck: 0.9817104798275977 },
          { at: 225792, kind: 'changeConfig', luck: 0.0877629213500768 },
          { at: 376612, kind: 'changeConfig', luck: 0.7117647184059024 },
          { at: 411361, kind: 'defragment', luck: 0.6847251479048282 },
          { at: 414749, kind: 'changeConfig', luck: 0.06581081869080663 },
          { at: 416553, kind: 'changeConfig', luck: 0.41753719630651176 },
          { at: 435241, kind: 'changeConfig', luck: 0.30674437317065895 },
          { at: 551309, kind: 'hangDuringBackup', luck: 0.5077997641637921 },
          { at: 622461, kind: 'changeConfig', luck: 0.2049961993470788 },
          { at: 631364, kind: 'unlistMachine', luck: 0.06625788938254118 },
          { at: 867464, kind: 'defragment', luck: 0.42200500634498894 },
        ],
      },
    ],
  },
  {
    name: 'A harmless patch was blamed for the release that an aborted upgrade had left on a member',
    scenarios: [
      {
        seed: 8500997,
        lagMs: 30000,
        clusters: [
          { size: 'm', workers: 2 },
          { size: 'xs', workers: 0 },
        ],
        incidents: [
          { at: 145052, kind: 'discoveryAway', luck: 0.820396255934611 },
          { at: 150113, kind: 'cutFromPeers', luck: 0.8119366483297199 },
          { at: 174682, kind: 'changeKubernetes', luck: 0.289222514256835 },
          { at: 194319, kind: 'blockDiscovery', luck: 0 },
          { at: 332717, kind: 'delete', luck: 0.9490276039578021 },
          { at: 355003, kind: 'discoveryAway', luck: 0.2947244863025844 },
          { at: 368936, kind: 'replace', luck: 0.910733835073188 },
          { at: 370865, kind: 'lateParts', luck: 0.35874950769357383 },
          { at: 403974, kind: 'overridePowerCycle', luck: 0.908904543844983 },
          { at: 520680, kind: 'discoveryAway', luck: 0.6704956127796322 },
          { at: 622584, kind: 'replace', luck: 0.6785009910818189 },
          { at: 665491, kind: 'changeKubernetes', luck: 0.8758918303065002 },
          { at: 694510, kind: 'replaceWithoutProvider', luck: 0.8234198424033821 },
          { at: 734694, kind: 'emptyInventory', luck: 0.9919755312148482 },
          { at: 756019, kind: 'pause', luck: 0.7946627731435001 },
          { at: 787324, kind: 'replace', luck: 0.24997541611082852 },
          { at: 825185, kind: 'cutFromPeers', luck: 0.1816602316685021 },
          { at: 830768, kind: 'cutFromPeers', luck: 0.8774035957176238 },
          { at: 860648, kind: 'replace', luck: 0.5876028991769999 },
          { at: 943800, kind: 'scaleDown', luck: 0.26421933667734265 },
          { at: 997835, kind: 'leaderRelease', luck: 0.03148605581372976 },
          { at: 1116873, kind: 'abortUpgrade', luck: 0.03148605581372976 },
          { at: 1172578, kind: 'scaleBack', luck: 0.9615056118927896 },
          { at: 1194255, kind: 'slowMachine', luck: 0.800556524656713 },
          { at: 1456172, kind: 'cutWorkerPower', luck: 0.6269816772546619 },
          { at: 1590395, kind: 'changeClass', luck: 0.9825630257837474 },
          { at: 1784262, kind: 'changeClass', luck: 0.9477087249979377 },
          { at: 1819815, kind: 'loseWorkerPower', luck: 0.1277410655748099 },
        ],
        dataDisks: true,
        neverFixed: ['abort', 'rebootPatch'],
      },
    ],
  },
  {
    name: 'a successor whose pod statuses had become stale was awaited for ever, with two voters',
    scenarios: [
      {
        seed: 1097,
        lagMs: 60000,
        clusters: [{ size: 'xs', workers: 0, konnectivity: false, talosVersion: '1.14.7', isHidden: false }],
        incidents: [
          { at: 467723, kind: 'patchByReplacement', luck: 0.9965486521832645 },
          { at: 662232, kind: 'ageControlPlane', luck: 0.598421135218814 },
        ],
      },
      {
        seed: 1146,
        lagMs: 30000,
        clusters: [{ size: 'xl', workers: 0 }],
        incidents: [
          { at: 404119, kind: 'resize', luck: 0.9612439691554755 },
          { at: 554827, kind: 'ageControlPlane', luck: 0.9083737556356937 },
          { at: 645031, kind: 'resize', luck: 0.034624408930540085 },
        ],
      },
    ],
  },
  {
    name: 'a resize that was taken back and the renewal of an established member waited for each other',
    scenarios: [
      {
        seed: 1146,
        lagMs: 30000,
        clusters: [
          { size: 'xl', workers: 0 },
          { size: 'm', workers: 0 },
        ],
        incidents: [
          { at: 3725, kind: 'resize', luck: 0.5319604480173439 },
          { at: 26083, kind: 'autoscale', luck: 0 },
          { at: 54805, kind: 'resize', luck: 0.6907399061601609 },
          { at: 77050, kind: 'resize', luck: 0.09525451995432377 },
          { at: 304786, kind: 'resize', luck: 0.27994604292325675 },
          { at: 404119, kind: 'resize', luck: 0.9612439691554755 },
          { at: 554827, kind: 'ageControlPlane', luck: 0.9083737556356937 },
          { at: 595428, kind: 'leaderPatch', luck: 0.41416191845200956 },
          { at: 595429, kind: 'resize', luck: 0.42763520078733563 },
          { at: 615976, kind: 'staffRestore', luck: 0.09216930880211294 },
          { at: 645031, kind: 'resize', luck: 0.034624408930540085 },
          { at: 794659, kind: 'conflicts', luck: 0.7915367209352553 },
          { at: 837867, kind: 'resize', luck: 0.9337402239907533 },
          { at: 926043, kind: 'changeConfig', luck: 0.023318265797570348 },
          { at: 933988, kind: 'hangMachine', luck: 0.6714313228148967 },
          { at: 1290061, kind: 'resize', luck: 0.9454100590664893 },
          { at: 1372514, kind: 'cutFromPlatform', luck: 0.8375841213855892 },
          { at: 1436636, kind: 'resize', luck: 0.4335713195614517 },
          { at: 1458926, kind: 'conflicts', luck: 0.16373849660158157 },
        ],
      },
    ],
  },
];
