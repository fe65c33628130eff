/** Tests what a worker gets, and what it holds up, while its removal waits. */
import { A_CONFIG_CHANGE, A_SPEC, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  BLOCKED,
  CHECKED,
  down,
  FORCED,
  pool,
  stepsOf,
  stored,
  stuckOf,
} from '../../../../test/support/a-pool';
import { ago, LATE } from '../../../../test/support/a-running-control-plane';
import { describeResult, previewRotation } from '../../preview/describe-rotation';
import type { MachineSetView } from '../model/cluster-snapshot';
import { hasPlannedWork } from '../observe/changes/planned-work';
import { planCluster } from '../plan-cluster';
import type { CaRotationView } from '../model/stored/secrets';

const ASKED = { by: 'ada', at: LATE, reason: 'leak' };
const OUTDATED = { configHash: 'old' };
const REJECTION = { hash: 'hash', message: 'no', at: LATE };
const NEEDS_REBOOT = { ...OUTDATED, configRejection: { ...REJECTION, needsReboot: true } } as const;
const REBOOT = { kind: 'config', target: A_SPEC.talosVersion, sentAt: ago(240_000), bootId: 'boot' } as const;
const JUST_TRIED = { drain: { ...BLOCKED, triedAt: LATE } };
const OLD_KUBELET = { kubernetes: { versions: { kubelet: '1.35.0' } } };

/** A budget holds x, and its next eviction attempt is not due. */
const held = (): SnapshotBuilder =>
  pool(2)
    .leaving('x', stored('Draining', { isHeld: true }))
    .marked('x', JUST_TRIED);
const stranded = (): SnapshotBuilder => down(pool(2).leaving('x', stored('Stranded', { isHeld: true })), 'x');
/** x is in service until its successor is ready. */
const queued = (): SnapshotBuilder =>
  pool(3).marked('x', { replacementAsked: ASKED }).request('new', { setId: 'w' });
const rotating = (given: SnapshotBuilder, more: Partial<CaRotationView> = {}): SnapshotBuilder =>
  given.with({ caRotation: { ...ASKED, rebootsLeavingWorkers: true, ...more } });
const previewOf = (given: SnapshotBuilder, isIdentityAsked: boolean): string =>
  previewRotation(given.build(), { replaceDiscoveryIdentity: isIdentityAsked })
    .map(({ what }) => what)
    .join('\n');

describe('a held worker', () => {
  it.each([
    ['gets a changed config', held().marked('x', OUTDATED), ['ApplyConfig x']],
    [
      'gets it on an older Talos too',
      held().marked('x', OUTDATED).seen('x', { talosVersion: '1.13.0' }),
      ['ApplyConfig x'],
    ],
    [
      'gets it after the workers that stay',
      held().marked('x', OUTDATED).marked('y', OUTDATED),
      ['ApplyConfig y'],
    ],
    ['gets none once it is forced', held().marked('x', { ...OUTDATED, ...FORCED }), ['ResetMachine x']],
    ['takes part in a Kubernetes upgrade', held().marked('x', OLD_KUBELET), ['PullImages x']],
    [
      'that is down with an unverified config holds up no rollout',
      stranded().marked('x', { configChange: A_CONFIG_CHANGE }).marked('y', OUTDATED),
      ['ApplyConfig y'],
    ],
  ])('%s', (_what, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  it.each([
    ['a config that needs a reboot', held().marked('x', NEEDS_REBOOT)],
    ['a config that it rejected', held().marked('x', { ...OUTDATED, configRejection: REJECTION })],
    ['an older Talos and kubelet', held().marked('x', OLD_KUBELET).seen('x', { talosVersion: '1.12.6' })],
    ['an older kubelet and no power', stranded().marked('x', OLD_KUBELET)],
    [
      'no successor, because of maxSurge 0',
      pool(3, { maxSurge: 0 })
        .leaving('x', { outdated: true, ...stored('Draining', { reason: 'Roll', isHeld: true }) })
        .marked('x', JUST_TRIED),
    ],
  ])('with %s is left alone, and other changes complete', (_what, given) => {
    expect(planCluster(given.build())).toMatchObject({ steps: [], complete: true });
  });

  it('lets other changes complete while its drain is tried again', () => {
    expect(planCluster(held().marked('x', { drain: BLOCKED }).build())).toMatchObject({
      steps: [{ type: 'DrainNode' }],
      complete: true,
    });
  });

  it("keeps its pool's labels", () => {
    const [sync] = planCluster(held().with({ poolNodes: undefined }).build()).steps;
    expect(sync).toMatchObject({ nodes: [{ name: 'y' }, { name: 'z' }, { name: 'x', pool: 'w' }] });
  });

  it('registers again when its Node is missing', () => {
    const facts = { contact: 'configured', stage: 'running', unmetConditions: ['nodeReady'] } as const;
    expect(stepsOf(held().marked('x', { facts, history: { healthyAt: T0, unhealthySince: T0 } }))).toContain(
      'RestartKubelet x',
    );
  });

  it('that was listed by ID keeps its drain during a Talos upgrade', () => {
    const turnover = { swap: { successors: {}, leaving: 1 } };
    const given = pool(3)
      .set({ id: 'own', name: 'own', role: 'worker', sourceKind: 'machines', replicas: 0, turnover })
      .bare('l', 'ready', { setId: 'own', drain: BLOCKED, history: { healthyAt: T0 } })
      .seen('l', { nodeReady: true, talosVersion: '1.13.0' });
    expect(stepsOf(given)).toEqual(['DrainNode l']);
  });

  it('does not delay a move with an unverified config, or with a rotation that cannot begin', () => {
    const given = [
      stranded().marked('x', { configChange: A_CONFIG_CHANGE }),
      rotating(stranded()),
      rotating(held(), { replaceDiscoveryIdentity: true }),
    ];
    expect(given.map((one) => hasPlannedWork(one.build()))).toEqual([false, false, false]);
  });
});

describe('a held worker without a request, whose config has changed,', () => {
  const dropped = (set: Partial<MachineSetView>): SnapshotBuilder =>
    pool(3)
      .set({ id: 'own', name: 'own', role: 'worker', sourceKind: 'machines', replicas: 0, ...set })
      .bare('l', 'ready', { setId: 'own', history: { healthyAt: T0 }, ...JUST_TRIED, ...OUTDATED })
      .seen('l', { nodeReady: true });

  it.each([
    ['this release dropped it from a list', true, { turnover: { keepsPatches: true } }],
    ['a selector dropped it', true, { unselectedIds: ['l'] }],
    ['release 0.6.0 dropped it from a list', false, {}],
  ] as const)('gets that config if %s: %s', (_what, isSent, set) => {
    expect(stepsOf(dropped(set)).includes('ApplyConfig l')).toBe(isSent);
    expect(stuckOf(rotating(dropped(set))).includes('l WorkerRemoval true')).toBe(!isSent);
  });
});

describe('an ordinary rotation', () => {
  it.each([
    ['begins beside a held worker', rotating(held()), ['BeginCaRotation demo']],
    ['sends it the next phase', rotating(held().marked('x', OUTDATED), { turnsLeft: 2 }), ['ApplyConfig x']],
    ['records that it has the secrets', rotating(held(), { turnsLeft: 2 }), ['RecordLeavingRecipients demo']],
    ['then goes on', rotating(held(), { turnsLeft: 2, leavingRecipients: ['x'] }), ['TurnAuthorities demo']],
    [
      'reboots it for a missed config, and leaves its drain open',
      rotating(held().marked('x', NEEDS_REBOOT)),
      ['RebootIntoConfig x'],
    ],
    [
      'reboots a worker that a health check holds, without a drain',
      rotating(
        pool(2)
          .with({ spec: CHECKED })
          .leaving('x', stored('Waiting', { isHeld: true }))
          .marked('x', NEEDS_REBOOT),
      ),
      ['RunHealthChecks x', 'RebootIntoConfig x'],
    ],
  ])('%s', (_what, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  it('a rotation that an earlier release accepted reboots no held worker, and offers to force its removal', () => {
    const given = held().marked('x', NEEDS_REBOOT).with({ caRotation: ASKED });
    expect(stepsOf(given)).toEqual([]);
    expect(stuckOf(given)).toContain('x WorkerRemoval true');
  });

  it('neither drains nor removes a worker that is down for its reboot, until that has timed out', () => {
    const given = down(pool(2, {}, false).leaving('x').marked('x', { drain: BLOCKED, upgrade: REBOOT }), 'x');
    expect(stepsOf(given)).toEqual([]);
    expect(stepsOf(given.marked('x', { upgrade: { ...REBOOT, sentAt: T0 } }))).toEqual(['EndUpgrade x']);
    expect(stepsOf(given.marked('x', { upgrade: { ...REBOOT, failure: 'UpgradeTimedOut' } }))).toEqual([
      'OpenGate x',
    ]);
  });

  it('names the worker and its reboot in the preview, and the worker in the result', () => {
    expect(previewOf(queued(), false)).toMatch(/No machine reboots[^]*worker x gets the new secrets\. To/);
    expect(previewOf(held().marked('x', NEEDS_REBOOT), false)).toMatch(
      /worker x gets .* reboots without a drain/,
    );
    const scope = { trustdToken: true, discoveryIdentity: false };
    expect(describeResult({ ...ASKED, scope, leavingRecipients: ['x'] }, false)).toContain(
      'got new secrets: x.',
    );
  });
});

describe.each([
  ['a held worker', held, 'ResetMachine x'],
  ['a worker that waits for its successor', queued, 'RequestDeprovision x'],
  [
    'a worker that waits behind a surplus one',
    () => pool(1).marked('x', { replacementAsked: ASKED }),
    'RequestDeprovision x',
  ],
])('a new discovery identity and %s', (_what, given, removal) => {
  const identity = { replaceDiscoveryIdentity: true };

  it('does not begin, and names a force that removes the worker at once', () => {
    expect(previewOf(given(), true)).toMatch(/x gets no new secrets.*force-delete demo x/);
    expect(stepsOf(rotating(given(), identity))).not.toContain('BeginCaRotation demo');
    expect(stuckOf(rotating(given(), identity))).toContain('x WorkerRemoval true');
    expect(stepsOf(rotating(given().marked('x', FORCED), identity))).toEqual([removal]);
  });

  it('sends no config once it has begun', () => {
    const begun = rotating(given().marked('x', OUTDATED), { ...identity, turnsLeft: 2 });
    expect(stepsOf(begun)).not.toContain('ApplyConfig x');
    expect(stepsOf(begun.seen('x', { contact: 'maintenance' }))).not.toContain('ApplyConfig x');
  });
});

test('a new discovery identity does not wait for a worker that had its secrets before its class changed', () => {
  const rotation = { replaceDiscoveryIdentity: true, turnsLeft: 1, leavingRecipients: ['x'] };
  const given = pool(3).requested('x', { outdated: true }).requested('y', { outdated: true });
  expect(stuckOf(rotating(given, rotation))).toEqual(['y WorkerRemoval true']);
});
