import { A_SPEC, T0 } from '../../../../../test/support/a-cluster';
import { API_SERVER, MANAGER, ProbedMembers } from '../../../../../test/support/probed-members';
import { baselineOf, type ConfigChange } from '../../../machines/config-change';
import type { ClusterStep } from '../../model/cluster-step';
import type { SentComponent } from '../../model/stored/machine-upgrade';
import { planCluster } from '../../plan-cluster';
import { MAX_LEASE_MOVES } from '../changes/judge-trial';
import { hasUntriedPatches, isConfigInDoubt } from '../changes/open-trials';
import { isReleaseProven } from '../changes/observe-release';
import { newestWorkingRelease } from '../changes/working-release';
import { whyNotServing } from '../supply/observe-successor';

const OF_TRIALS = [
  'ApplyConfig',
  'EndConfigChange',
  'RollBackConfig',
  'ForgetPreviousConfig',
  'MoveLease',
  'EndUpgrade',
  'EndComponent',
];
const planned = ({ snapshot }: ProbedMembers): ClusterStep[] =>
  planCluster(snapshot).steps.filter(({ type }) => OF_TRIALS.includes(type));
const steps = (given: ProbedMembers): string[] =>
  planned(given).map(({ type, target }) => `${type} ${target}`);

/** Sends a config that changes one component, which restarts at once. */
function configure(
  given: ProbedMembers,
  name: string,
  component = MANAGER,
  more: Partial<ConfigChange> = {},
): ProbedMembers {
  given.snapshot.machines.forEach(({ id }) => given.marked(id, { desiredConfigHash: 'new' }));
  const baseline = baselineOf(given.member(name).facts, 'control-plane');
  const configChange = {
    hash: 'new',
    sentAt: given.now,
    baseline,
    previous: { hash: 'hash', sealed: '' },
    ...more,
  };
  return given.marked(name, { configHash: 'new', configChange }).replacePod(name, component);
}

/** Executes the planned move, after which `winner` takes the lease. */
function moveLease(given: ProbedMembers, winner: string): void {
  const [move] = planned(given);
  if (move?.type !== 'MoveLease') {
    throw new Error(`no move is planned, but ${move?.type}`);
  }
  const { machineId, forMachineId, count, process, containerId: id } = move;
  const at = given.now;
  given.marked(forMachineId, {
    kubernetes: {
      ...given.member(forMachineId).kubernetes,
      leaseMoves: { [MANAGER]: { count, process, at } },
    },
  });
  given.marked(machineId, {
    kubernetes: { ...given.member(machineId).kubernetes, restarted: { [MANAGER]: { id, at } } },
  });
  expect(planned(given)).not.toContainEqual(expect.objectContaining({ component: MANAGER }));
  given.lease = { holder: winner };
  given.exit(machineId);
}

describe('a changed controller manager on one machine', () => {
  const changed = (): ProbedMembers => configure(new ProbedMembers(1), 'a');

  test('is verified after it has led for a minute, and not before', () => {
    const given = changed().pass(60);
    expect(steps(given)).toEqual([]);
    expect(planned(given.pass(10))).toEqual([expect.objectContaining({ type: 'EndConfigChange' })]);
    expect(planned(given)[0]).not.toHaveProperty('keepsPrevious');
  });

  test('is not verified by a lease that names the machine and is not renewed', () => {
    const given = changed();
    given.lease = { holder: 'a', isRenewed: false };
    expect(steps(given.pass(120))).toEqual([]);
  });

  test('is rolled back after two crashes, although every probe found it ready', () => {
    const given = changed().pass(20).exit('a').pass(20);
    expect(steps(given)).toEqual([]);
    expect(planned(given.exit('a'))).toMatchObject([
      { type: 'RollBackConfig', component: MANAGER, because: `${MANAGER} keeps crashing` },
    ]);
  });

  test('is not blamed for exits while its API server restarts', () => {
    const given = changed().replacePod('a', API_SERVER).pass(10).exit('a').exit('a').exit('a');
    expect(steps(given)).toEqual([]);
    expect(steps(given.pass(60))).toEqual(['EndConfigChange a']);
  });

  test('is rolled back after ten minutes if it never takes the lease', () => {
    const given = changed().pass(10);
    given.lease = { holder: 'a', isExpired: true };
    expect(steps(given.pass(580))).toEqual([]);
    expect(planned(given.pass(10))).toMatchObject([{ type: 'RollBackConfig', timedOut: true }]);
  });

  test.each<[string, (given: ProbedMembers) => unknown]>([
    ['its lease cannot be read', (given) => (given.lease = undefined)],
    ['a process elsewhere holds the lease', (given) => (given.lease = { holder: 'elsewhere' })],
    [
      'a webhook blocks the lease',
      (given) => {
        given.seen('a', { blockingWebhooks: [{ configuration: 'policy', blocks: ['leases'] }] });
        given.lease = { holder: 'a', isExpired: true };
      },
    ],
  ])('is verified by the minute alone if %s', (_, block) => {
    const given = changed();
    block(given);
    expect(steps(given.pass(60))).toEqual([]);
    expect(steps(given.pass(10))).toEqual(['EndConfigChange a']);
    expect(given.member('a').history.runs?.[MANAGER]?.hasLed).toBeUndefined();
  });

  test('is verified by the minute alone if the lease had expired before the change', () => {
    const given = new ProbedMembers(1);
    given.lease = { holder: 'a', isExpired: true };
    expect(steps(configure(given.pass(10), 'a').pass(70))).toEqual(['EndConfigChange a']);
  });

  test('is tried too if it was crashing before the config', () => {
    const given = new ProbedMembers(1);
    given.seen('a', { staticPods: { ...given.member('a').facts?.staticPods, [MANAGER]: false } }).pass(10);
    expect(steps(configure(given, 'a').pass(20))).toEqual([]);
    expect(steps(given.exit('a').exit('a'))).toEqual(['RollBackConfig a']);
  });

  test('is verified without a lease that something keeps rewriting', () => {
    const given = changed();
    const rewrite = (times: number): ProbedMembers => {
      for (let count = 0; count < times; count += 1) {
        given.lease = { holder: 'elsewhere', process: given.now.toISOString() };
        given.pass(30);
      }
      return given;
    };
    expect(steps(rewrite(20))).toEqual([]);
    expect(steps(rewrite(10))).toEqual(['EndConfigChange a']);
  });
});

describe('a config that is sent while the API server is down', () => {
  const sent = (): ProbedMembers =>
    configure(new ProbedMembers(1).seen('a', { kubernetesReady: false }), 'a').marked('a', {
      newPatches: 'due',
    });
  const returned = (given: ProbedMembers): ProbedMembers =>
    given.seen('a', { kubernetesReady: true }).pass(10);
  function kept(): ProbedMembers {
    const given = sent().pass(10);
    expect(planned(given)).toMatchObject([{ type: 'EndConfigChange', keepsPrevious: true }]);
    const { configChange } = given.member('a');
    const verifiedChange = configChange && { ...configChange, talosVersion: '1.13.9' };
    return given.marked('a', { configChange: undefined, verifiedChange });
  }

  test('stays if it may have brought that back, and a crash then keeps its operation open', () => {
    const given = returned(sent().replacePod('a', API_SERVER)).pass(70).replacePod('a').pass(10);
    expect(steps(given.exit('a').exit('a'))).toEqual(['EndConfigChange a']);
    expect(isConfigInDoubt(given.snapshot)).toBe(true);
  });

  test('is rolled back for a crash if it left the API server alone', () => {
    expect(steps(returned(sent()).exit('a').exit('a'))).toEqual(['RollBackConfig a']);
  });

  test('is tried once the API server is back, and only then ends', () => {
    const given = kept().pass(600);
    expect(steps(given)).toEqual([]);
    expect(isConfigInDoubt(returned(given).snapshot)).toBe(true);
    expect(steps(given)).toEqual([]);
    expect(steps(given.pass(70))).toEqual(['ForgetPreviousConfig a']);
    expect(isConfigInDoubt(given.snapshot)).toBe(false);
  });

  test('is rolled back if it fails that trial', () => {
    expect(steps(returned(kept().pass(600)).exit('a').exit('a'))).toEqual(['RollBackConfig a']);
  });
});

test('a config that changes no component is verified at the first probe', () => {
  const given = new ProbedMembers(3);
  const { facts } = given.member('b');
  expect(steps(configure(given, 'b').marked('b', { facts }).pass(10))).toEqual(['EndConfigChange b']);
});

describe('a changed standby among three members', () => {
  const standby = (more?: Partial<ConfigChange>): ProbedMembers =>
    configure(new ProbedMembers(3), 'b', MANAGER, more);

  test('gets the lease by a restart of the holder, and keeps its previous config once it has led', () => {
    const given = standby();
    expect(steps(given.pass(60))).toEqual([]);
    expect(steps(given.pass(10))).toEqual(['MoveLease a']);
    moveLease(given, 'c');
    expect(steps(given)).toEqual(['MoveLease c']);
    moveLease(given, 'b');
    expect(steps(given.pass(50))).toEqual([]);
    expect(planned(given.pass(10))).toMatchObject([{ type: 'EndConfigChange', keepsPrevious: true }]);
  });

  test('leaves the proof to the next member after five moves, which are no crashes of the holders', () => {
    const given = standby().pass(70);
    for (let move = 0; move < MAX_LEASE_MOVES; move += 1) {
      moveLease(given, move % 2 === 0 ? 'c' : 'a');
    }
    expect(steps(given)).toEqual(['EndConfigChange b']);
    expect(given.member('a').history.runs?.[MANAGER]?.crashes).toBeUndefined();
  });

  test('is not timed out while a pause has withheld the move', () => {
    expect(steps(standby().pass(3_600))).toEqual(['MoveLease a']);
  });

  test.each(['pause', 'freeze'])('moves no lease during a %s', (hold) => {
    expect(
      steps(
        standby()
          .with({ [hold]: { by: 'ann', at: T0, reason: '' } })
          .pass(70),
      ),
    ).toEqual([]);
  });

  test('needs no move once another member has led with the change', () => {
    const given = configure(new ProbedMembers(3), 'a').pass(70).marked('a', { configChange: undefined });
    expect(steps(configure(given, 'b').pass(70))).toEqual(['EndConfigChange b']);
  });

  test('restarts nothing on a locked holder', () => {
    expect(steps(standby().marked('a', { locked: true }).pass(70))).toEqual(['EndConfigChange b']);
  });

  test('must lead in a CA rotation if new patches go out with it', () => {
    const given = standby().with({ caRotation: { at: T0, by: 'ann', reason: '', turnsLeft: 2 } });
    given.marked('b', { newPatches: 'due' });
    expect(steps(given.pass(70))).toEqual(steps(standby().pass(70)));
    expect(steps(given)).not.toContain('EndConfigChange b');
  });

  test('waits for no lease in a CA rotation, and keeps no previous config', () => {
    const given = standby().with({ caRotation: { at: T0, by: 'ann', reason: '', turnsLeft: 2 } });
    expect(steps(given.pass(70))).toEqual(['EndConfigChange b']);
    expect(planned(given)[0]).not.toHaveProperty('keepsPrevious');
  });

  test('restarts nothing and ends, if release 0.8.0 sent its config an hour ago', () => {
    const given = standby({ sentAt: new Date(T0.getTime() - 3_600_000) });
    const change = given.member('b').configChange as ConfigChange;
    given.marked('b', {
      configChange: { ...change, baseline: { ...change.baseline, testsLeases: undefined } },
    });
    ['a', 'b', 'c'].forEach((name) => given.marked(name, { history: {} }));
    expect(steps(given.pass(10))).toEqual([]);
    expect(steps(given.pass(60))).toEqual(['EndConfigChange b']);
  });
});

describe('members that have verified a config', () => {
  function verifiedOn(...names: string[]): ProbedMembers {
    const given = new ProbedMembers(3);
    for (const name of names) {
      const { configChange } = configure(given, name).pass(70).member(name);
      given.marked(name, {
        configChange: undefined,
        verifiedChange: configChange && { ...configChange, talosVersion: '1.13.9' },
      });
    }
    return given;
  }
  function failedOnLast(more = {}): ProbedMembers {
    const given = verifiedOn('a', 'b');
    return given.marked('c', {
      configRejection: { hash: 'new', message: 'crashed', at: given.now, rolledBack: true, ...more },
    });
  }
  const reasonOf = ({ snapshot }: ProbedMembers): unknown =>
    planCluster(snapshot).conditions.find(({ type }) => type === 'ConfigAccepted')?.reason;

  test('keep their previous configs until the last member has it', () => {
    expect(steps(verifiedOn('a', 'b'))).toEqual(['ApplyConfig c']);
    expect(steps(verifiedOn('a', 'b', 'c'))).toEqual(
      ['a', 'b', 'c'].map((name) => `ForgetPreviousConfig ${name}`),
    );
  });

  test('go back one at a time when it fails on the last, and the halt is reported only then', () => {
    const given = failedOnLast();
    expect(planned(given)).toMatchObject([{ type: 'RollBackConfig', target: 'a', disruptive: true }]);
    expect(reasonOf(given)).toBe('NoneRefused');
    ['a', 'b'].forEach((name) => given.marked(name, { verifiedChange: undefined, configHash: 'hash' }));
    given.marked('a', { configRejection: given.member('c').configRejection });
    expect(reasonOf(given)).toBe('ConfigRolledBack');
  });

  test('go back if one of them crashes later, and no other member gets the config', () => {
    expect(steps(verifiedOn('a').exit('a').exit('a'))).toEqual(['RollBackConfig a']);
  });

  test('go back with a reboot only while etcd can spare them', () => {
    const given = failedOnLast().seen('a', { bootId: 'second' });
    expect(steps(given)).toEqual(['RollBackConfig a']);
    expect(steps(given.seen('b', { etcd: undefined }))).toEqual([]);
    expect(steps(given.seen('a', { bootId: 'boot' }))).toContain('RollBackConfig a');
  });

  test('go back although an earlier Talos upgrade has failed on them', () => {
    const upgrade = {
      kind: 'upgrade',
      target: '1.13.10',
      bootId: 'first',
      sentAt: T0,
      failure: 'RolledBack',
    } as const;
    expect(steps(verifiedOn('a').marked('a', { upgrade }).exit('a').exit('a'))).toEqual(['RollBackConfig a']);
  });

  test.each([
    ['before', -1_000, 'RollBackConfig a'],
    ['after', 1_000, 'ForgetPreviousConfig a'],
  ])(
    'with a Kubernetes upgrade that was sent %s the config (%d ms) and has halted, take the step %s',
    (_, ms, expected) => {
      const given = failedOnLast();
      const { kubernetes, verifiedChange } = given.member('a');
      const sentAt = new Date(Number(verifiedChange?.sentAt) + ms);
      const sent = { component: 'kubelet', target: '1.35.9', sentAt, failure: 'ComponentTimedOut' } as const;
      expect(steps(given.marked('a', { kubernetes: { ...kubernetes, sent } }))).toContain(expected);
    },
  );

  test('stay if the rollback of the last member has cured nothing', () => {
    expect(steps(failedOnLast({ timedOut: true, curedNothing: true }))).toEqual(['ApplyConfig c']);
  });

  test.each<[string, (given: ProbedMembers) => unknown]>([
    ['a Talos version', (given) => given.seen('a', { talosVersion: '1.13.10' })],
    ['another config', (given) => given.marked('a', { configHash: 'later', desiredConfigHash: 'later' })],
    [
      "a rotation's phase",
      (given) => given.with({ caRotation: { at: T0, by: 'ann', reason: '', turnsLeft: 2 } }),
    ],
  ])('never go back across %s', (_, cross) => {
    const given = failedOnLast();
    cross(given);
    expect(steps(given)).toContain('ForgetPreviousConfig a');
    expect(steps(given)).not.toContain('RollBackConfig a');
  });
});

describe('an upgrade in place on a standby', () => {
  function upgradedTalos(): ProbedMembers {
    const given = new ProbedMembers(3);
    ['a', 'c'].forEach((name) => given.seen(name, { talosVersion: '1.13.8' }));
    const upgrade = { kind: 'upgrade', target: '1.13.9', bootId: 'boot', sentAt: given.now } as const;
    return given.marked('b', { upgrade }).seen('b', { bootId: 'second' }).pass(70);
  }
  function upgradedKubernetes(): ProbedMembers {
    const given = new ProbedMembers(3).replacePod('b');
    const { kubernetes, facts } = given.member('b');
    const running = Object.entries(facts?.containers ?? {}).map(([name, { id = '' }]): [string, string[]] => [
      name,
      [id],
    ]);
    given.seen('b', {
      kubernetesVersions: { controllerManager: '1.36.3' },
      services: { kubelet: { state: 'Running', healthy: true } },
      runningContainers: Object.fromEntries(running),
    });
    const sent = { component: 'controllerManager', target: '1.36.3', sentAt: given.now } as const;
    return given.marked('b', { kubernetes: { ...kubernetes, sent } }).pass(70);
  }

  test('proves a Talos release only once that member has led', () => {
    const given = upgradedTalos();
    const evidence = (): unknown[] => [
      isReleaseProven(given.snapshot),
      newestWorkingRelease(given.snapshot.machines),
    ];
    expect(evidence()).toEqual([false, '1.13.8']);
    moveLease(given, 'b');
    given.pass(60);
    expect(planned(given)).toMatchObject([{ type: 'MoveLease', component: 'kube-scheduler' }]);
    given.seen('b', { staticPodSpecs: { [API_SERVER]: 'first', [MANAGER]: 'first' } }).pass(10);
    expect(evidence()).toEqual([true, '1.13.9']);
    expect(planned(given)).toMatchObject([{ type: 'EndUpgrade', failure: null }]);
  });

  test.each([
    ['Talos', upgradedTalos],
    ['Kubernetes', upgradedKubernetes],
  ])('of %s names no time limit while its trial advances', (_, upgraded) => {
    const given = upgraded();
    moveLease(given, 'b');
    const ofMember = planCluster(given.snapshot).explain.waiting.filter(({ on }) => on === 'b');
    expect(ofMember.map(({ message }) => message.includes('unless the machine is ready'))).toEqual([false]);
  });

  test('of Kubernetes ends once that member has led', () => {
    const given = upgradedKubernetes();
    moveLease(given, 'b');
    expect(steps(given)).toEqual([]);
    expect(planned(given.pass(60))).toMatchObject([{ type: 'EndComponent', failure: null }]);
  });

  describe('of Kubernetes that has halted after two crashes', () => {
    function withSent(given: ProbedMembers, values: Partial<SentComponent>): ProbedMembers {
      const { kubernetes } = given.member('b');
      return given.marked('b', {
        kubernetes: { ...kubernetes, sent: kubernetes.sent && { ...kubernetes.sent, ...values } },
      });
    }
    function halted(): ProbedMembers {
      const given = upgradedKubernetes().exit('b').exit('b');
      const { containers, runningContainers } = given.member('b').facts ?? {};
      given.seen('b', {
        runningContainers: { ...runningContainers, [MANAGER]: [containers?.[MANAGER]?.id ?? ''] },
      });
      return withSent(given, { failure: 'ComponentTimedOut' }).pass(600);
    }

    test('leads again after half an hour, which ends the halt', () => {
      const given = halted();
      expect(steps(given)).toEqual([]);
      moveLease(given.pass(1_210), 'b');
      expect(planned(given.pass(60))).toMatchObject([{ type: 'EndComponent', failure: null }]);
    });

    test('does not while its rollout is paused', () => {
      const { talosVersion, kubernetesVersion } = A_SPEC;
      const upgradeHold = {
        kind: 'paused',
        by: 'ann',
        at: T0,
        reason: '',
        talosVersion,
        kubernetesVersion,
      } as const;
      expect(steps(halted().with({ upgradeHold }).pass(1_210))).toEqual([]);
    });

    test('leads again after a retry, and fails at the next crash', () => {
      const given = halted();
      moveLease(withSent(given, { failure: undefined, sentAt: given.now }), 'b');
      expect(planned(given.exit('b'))).toMatchObject([{ failure: 'ComponentTimedOut' }]);
    });
  });

  test.each([
    ['Talos', upgradedTalos, 'UpgradeTimedOut'],
    ['Kubernetes', upgradedKubernetes, 'ComponentTimedOut'],
  ])('of %s fails after two crashes', (_, upgraded, failure) => {
    expect(planned(upgraded().exit('b').exit('b'))).toMatchObject([{ target: 'b', failure }]);
  });
});

test('a successor with another release gets more moves than a member, and is never excused from leading', () => {
  const given = new ProbedMembers(3, ['a', 'c']);
  ['a', 'c'].forEach((name) => given.seen(name, { talosVersion: '1.13.8' }));
  given.seen('b', { staticPodSpecs: { [API_SERVER]: 'first', [MANAGER]: 'first' } }).pass(10);
  const whyOldStays = (): unknown => whyNotServing(given.snapshot, given.member('b'), given.member('a'));
  for (let move = 0; move < 2 * MAX_LEASE_MOVES; move += 1) {
    moveLease(given, move % 2 === 0 ? 'c' : 'a');
  }
  expect(steps(given)).toEqual([]);
  expect(whyOldStays()).toBe(`${MANAGER} has not led yet`);
  given.lease = { holder: 'b' };
  given.pass(70);
  expect(whyOldStays()).toBeUndefined();
});

test('new patches that came with a first config are untried, and keep the cluster awake, until a member has led', () => {
  const given = new ProbedMembers(1).marked('a', { newPatches: 'due' }).replacePod('a').pass(10);
  expect(hasUntriedPatches(given.snapshot)).toBe(true);
  expect(hasUntriedPatches(given.pass(60).snapshot)).toBe(false);
});
