import { A_SPEC, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { pool, stepsOf, stuckOf } from '../../../../test/support/a-pool';
import { ago, living, word } from '../../../../test/support/a-running-control-plane';
import { probed, TAILSCALE, UNREACHABLE, WAITING, type Phase } from '../../../../test/support/probe-history';
import type { MachineFacts } from '../../machines/machine-facts';
import type { MachineSetView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { UPGRADE_LOST_MS } from '../upgrades/plan-talos-upgrade';

const HOUR_S = 3_600;
const up = { state: 'Running', healthy: true };
const NO_DISK = { id: 'u-data', message: 'no disks matched selector for volume' };

/** A pool of three, whose worker z is new and has gone through the phases. */
const withNew = (...phases: readonly Phase[]): SnapshotBuilder =>
  probed(pool(3, {}, false).marked('z', { history: {} }), 'z', ...phases);

const conditionOf = (given: SnapshotBuilder, name: string, type: string): string | undefined =>
  planCluster(given.build())
    .machines.find((machine) => machine.name === name)
    ?.conditions.find((condition) => condition.type === type)?.message;

describe('a new worker', () => {
  it('that has waited an hour for an extension service is named, and not replaced', () => {
    const given = withNew([WAITING, HOUR_S]);
    const words = 'the service ext-tailscale has not started (Waiting for extension service config)';
    expect(stepsOf(given)).toEqual([]);
    expect(stuckOf(given)).toEqual(['z BootBlocked false']);
    expect(conditionOf(given, 'z', 'ServicesStarted')).toBe(words);
    const { conditions, verdict } = planCluster(given.build());
    expect(conditions.find(({ type }) => type === 'MachinesHealthy')).toMatchObject({
      reason: 'BootBlocked',
      message: `z: the machine is booting; ${words}`,
    });
    expect(verdict.workers).toEqual({ ready: 2, wanted: 3 });
  });

  it.each([60, HOUR_S])(
    'that has waited %i seconds for an extension service is listed once by explain',
    (seconds) => {
      const { waiting } = planCluster(
        withNew([{ ...WAITING, unmetConditions: ['services'] }, seconds]).build(),
      ).explain;
      expect(waiting.filter(({ on }) => on === 'z')).toEqual([
        expect.objectContaining({ on: 'z', message: expect.stringContaining('ext-tailscale') }),
      ]);
    },
  );

  it.each([60, HOUR_S])(
    'that has waited %i seconds for an extension service and a CNI is listed once, with both',
    (seconds) => {
      const given = withNew([{ ...WAITING, ready: false, nodeReady: false }, seconds]);
      const { waiting } = planCluster(
        given.seen('a', { networkAddons: { hasFlannel: false } }).build(),
      ).explain;
      expect(waiting.filter(({ on }) => on === 'z')).toEqual([
        expect.objectContaining({
          on: 'z',
          message: expect.stringMatching(/ext-tailscale.*install your CNI/),
        }),
      ]);
    },
  );

  it('that runs pods while it waits counts as one that may hold data', () => {
    const z = withNew([WAITING, 60]).build().machines.at(-1);
    expect(z?.history).toMatchObject({ healthyAt: expect.any(Date), disk: 'booted' });
  });

  it.each<[string, Phase[]]>([
    [
      'that Talos reboots after 70 minutes',
      [
        [WAITING, HOUR_S],
        [UNREACHABLE, 90],
      ],
    ],
    ['whose Node has no CNI yet', [[{ ...WAITING, ready: false, nodeReady: false }, HOUR_S]]],
    [
      'that lacks a disk of machine.disks',
      [[{ stage: 'booting', ready: false, failedVolumes: [{ ...NO_DISK, id: '/dev/sdb-1' }] }, HOUR_S]],
    ],
  ])('%s is not replaced', (_, phases) => {
    expect(stepsOf(withNew(...phases))).toEqual([]);
  });

  it.each<[string, Partial<MachineFacts>]>([
    ['an unhealthy kubelet', { services: { apid: up, kubelet: { ...up, healthy: false } } }],
    ['a kubelet that never starts', { services: { kubelet: { state: 'Preparing', healthy: 'unknown' } } }],
    ['a failed service of Talos', { waitingServices: [{ id: 'udevd', message: 'Failed' }, TAILSCALE] }],
  ])('with a waiting extension and %s is replaced', (_, fault) => {
    expect(stepsOf(withNew([{ ...WAITING, ...fault }, HOUR_S]))).toEqual(['Remediate z']);
  });

  it('that waits gets a successor on request', () => {
    const given = withNew([WAITING, HOUR_S]).marked('z', { replacementAsked: word });
    expect(planCluster(given.build()).steps.map(({ type }) => type)).toEqual(['CreateRequests']);
  });
});

describe('a booting worker whose kubelet has not started', () => {
  const BOOTING: Partial<MachineFacts> = {
    stage: 'booting',
    ready: false,
    nodeReady: false,
    unmetConditions: ['services'],
    services: { apid: up, kubelet: { state: 'Preparing', healthy: 'unknown' } },
    waitingServices: [{ id: 'kubelet', message: 'Waiting for the network' }],
  };

  it.each<[string, Partial<MachineSetView>, number, string]>([
    ['will be replaced', {}, 60, 'the machine will be replaced unless it recovers'],
    ['cannot be replaced', { repair: { enabled: false } }, HOUR_S, 'replacement is blocked'],
  ])('and that %s is listed once, with all that is known', (_, set, seconds, outlook) => {
    const given = probed(pool(3, set, false), 'z', [BOOTING, seconds]);
    const { explain, stuck } = planCluster(given.seen('a', { networkAddons: { hasFlannel: false } }).build());
    const clauses = [
      'the machine is booting, waiting for [^;]+',
      'the service kubelet has not started [^;]+',
      'flannel is off[^;]+',
      outlook,
    ];
    expect(explain.waiting.filter(({ on }) => on === 'z')).toEqual([
      expect.objectContaining({
        on: 'z',
        message: expect.stringMatching(new RegExp(`^${clauses.join('; ')}`)),
      }),
    ]);
    expect(stuck).toHaveLength(seconds === HOUR_S ? 1 : 0);
  });

  it('because its pull fails is stuck once, although its replacement is blocked too', () => {
    const given = probed(pool(3, { repair: { enabled: false } }, false), 'z', [BOOTING, HOUR_S]);
    given.marked('z', { installFailure: { kind: 'pull', message: 'denied', at: ago(1_000) } });
    expect(stuckOf(given)).toEqual(['z ImagePullFailed false']);
    expect(planCluster(given.build()).explain.waiting.filter(({ on }) => on === 'z')).toMatchObject([
      { cause: 'ReplacementRefused', message: expect.stringContaining('denied; replacement is blocked') },
      { cause: 'InstallFailed', message: expect.stringMatching(/denied.*quorate machine logs/) },
    ]);
  });
});

describe('a correction reaches', () => {
  const upgrade = {
    kind: 'upgrade',
    target: A_SPEC.talosVersion,
    schematicId: 'bad',
    bootId: 'earlier',
    sentAt: ago(60_000),
  } as const;
  const onBadImage = { ...WAITING, schematicId: 'bad', bootId: 'now' };
  const upgrading = (given: SnapshotBuilder, name: string): SnapshotBuilder =>
    given.seen(name, onBadImage).marked(name, { upgrade, wantedSchematic: 'bad' });

  it.each([
    ['a worker', upgrading(pool(3), 'z'), 'z'],
    ['a control-plane machine', upgrading(living(3), 'c'), 'c'],
  ])('%s whose new extension needs the config that follows its upgrade', (_, given, name) => {
    expect(stepsOf(given.marked(name, { desiredConfigHash: 'next' }))).toEqual([`ApplyConfig ${name}`]);
  });

  it('a worker whose upgrade is still awaited when the template has another image', () => {
    const given = upgrading(pool(3), 'z');
    expect(stepsOf(given)).toEqual([]);
    expect(stepsOf(given.marked('z', { wantedSchematic: 'good' }))).toEqual(['EndUpgrade z']);
    expect(stepsOf(given.marked('z', { upgrade: undefined }))).toEqual(['DrainNode z']);
  });

  it('a waiting worker that missed the call for its upgrade', () => {
    const missed = {
      ...upgrade,
      schematicId: 'good',
      bootId: 'now',
      sentAt: ago(UPGRADE_LOST_MS),
    };
    const given = upgrading(pool(3), 'z').marked('z', { upgrade: missed, wantedSchematic: 'good' });
    expect(planCluster(given.build()).steps).toMatchObject([{ type: 'EndUpgrade', failure: null }]);
  });

  it('a pool that shrinks, without waiting for the upgrade of the worker that leaves', () => {
    const given = upgrading(pool(2, {}, false), 'z').requested('z', { deprovisionRequestedAt: ago(1_000) });
    expect(planCluster(given.build()).steps).toMatchObject([{ type: 'EndUpgrade', failure: null }]);
  });

  it('a control plane whose three machines all wait', () => {
    const given = living(3);
    for (const name of 'abc') {
      given.seen(name, onBadImage).marked(name, { wantedSchematic: 'good' });
    }
    expect(stepsOf(given)).toEqual([expect.stringMatching(/^(UpgradeTalos|DrainNode) [bc]$/)]);
  });

  it('no further worker, while the upgraded one waits', () => {
    const failed = { ...upgrade, failure: 'UpgradeTimedOut' } as const;
    const given = upgrading(pool(3), 'z').marked('z', { upgrade: failed });
    expect(stepsOf(given.seen('x', { schematicId: 'old' }).marked('x', { wantedSchematic: 'bad' }))).toEqual(
      [],
    );
  });
});

test('a waiting worker that missed its reset gets another before it is destroyed', () => {
  const given = pool(3, {}, false)
    .with({ deleteRequestedAt: ago(120_000), teardownStartedAt: ago(120_000) })
    .seen('z', WAITING)
    .marked('z', { resetSentAt: ago(90_000) });
  expect(stepsOf(given)).toContain('ResetMachine z');
});

describe('a roll of x and y, whose first new worker z', () => {
  const rolling = (facts: Partial<MachineFacts>): SnapshotBuilder =>
    pool(2, {}, false).requested('x', { outdated: true }).requested('y', { outdated: true }).seen('z', facts);
  const leaves = (given: SnapshotBuilder): boolean =>
    stepsOf(given).some((step) => /^RequestDeprovision [xy]$/.test(step));

  it.each<[string, Partial<MachineFacts>, boolean]>([
    ['is ready goes on', {}, true],
    ['waits for an extension service halts', WAITING, false],
    ['lacks a volume halts', { failedVolumes: [NO_DISK] }, false],
    ['does not list its volumes halts', { volumesUnknown: true }, false],
  ])('%s', (_, facts, goesOn) => {
    expect(leaves(rolling(facts))).toBe(goesOn);
  });

  it('lacks a volume names it, and leaves the machine ready', () => {
    const given = rolling({ failedVolumes: [NO_DISK] });
    const { conditions, machines } = planCluster(given.build());
    expect(stuckOf(given)).toEqual(['z VolumeFailed false']);
    expect(machines.find(({ name }) => name === 'z')?.ready).toBe(true);
    expect(conditions.find(({ type }) => type === 'VolumesReady')?.message).toBe(
      'z: the volume u-data has failed (no disks matched selector for volume)',
    );
  });

  it.each([
    [30, []],
    [600, ['z VolumesUnknown false']],
  ])('has not listed its volumes for %i seconds is stuck as %j', (seconds, expected) => {
    expect(stuckOf(probed(rolling({}), 'z', [{ volumesUnknown: true }, seconds]))).toEqual(expected);
  });

  it('lacks a volume that both of them lack too goes on', () => {
    const lacking = { failedVolumes: [NO_DISK] };
    expect(leaves(rolling(lacking).seen('x', lacking))).toBe(false);
    expect(leaves(rolling(lacking).seen('x', lacking).seen('y', lacking))).toBe(true);
  });
});

describe('what a tenant reads', () => {
  const PULL = { id: 'kubelet', message: 'Failed to pull registry.platform.test/kubelet' };
  const supply = { providerId: 'p', shape: { cpus: 2, memoryBytes: 4, diskBytes: 8 }, offeredClass: 'small' };

  it.each<[string, Partial<MachineSetView>, string]>([
    ['its own worker', {}, `the service kubelet has not started (${PULL.message}), `],
    ['an offered worker', { supply }, 'the service kubelet has not started, '],
  ])('of %s', (_, set, start) => {
    const given = pool(3, set).seen('z', { ...WAITING, waitingServices: [PULL, TAILSCALE] });
    expect(conditionOf(given, 'z', 'ServicesStarted')).toBe(
      `${start}the service ext-tailscale has not started (${TAILSCALE.message})`,
    );
  });

  it("of a managed machine names nothing of the platform's image, which its operators see", () => {
    const agent = {
      id: 'ext-qemu-guest-agent',
      message: 'Waiting for file "/dev/virtio-ports/qemu" to exist',
    };
    const facts = {
      ...WAITING,
      waitingServices: [agent],
      failedVolumes: [{ id: 'u-qemu', message: 'qemu' }],
    };
    const { stuck, conditions, machines, explain, verdict } = planCluster(
      probed(living(3), 'c', [facts, HOUR_S]).build(),
    );
    const shown = stuck.map(({ operatorAction: _, ...rest }) => rest);
    expect(JSON.stringify([shown, conditions, machines, explain, verdict])).not.toContain('qemu');
    expect(stuck).toMatchObject([
      {
        waitsFor: 'ManagedBootBlocked',
        operatorAction: expect.stringContaining(agent.message),
        operatorCommand: 'quorate cluster machine replace demo c --reason WHY --tenant TENANT',
      },
    ]);
  });
});
