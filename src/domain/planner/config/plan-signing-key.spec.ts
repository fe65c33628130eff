/** A rotation that replaces the aggregator CA and the signing key: when it may, what it waits for, and what it says. */
import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { STEP } from '../../operations/operation-step';
import { describeResult, previewRotation } from '../../preview/describe-rotation';
import { MINUTE_MS } from '../../shared/units';
import type { CaRotationView } from '../model/stored/secrets';
import { wantedRenewals } from '../observe/changes/observe-rotation';
import { planCluster } from '../plan-cluster';
import { planCaRotation } from './plan-ca-rotation';

const ASKED = { by: 'ada', at: T0, reason: 'a disk was lost', replaceSigningKey: true };
const SCOPE = { trustdToken: false, discoveryIdentity: false, aggregatorCa: true, signingKey: true };
const minute = (count: number): Date => later(count * MINUTE_MS);

function cluster(talosVersion: string, features: object = {}): SnapshotBuilder {
  const spec = { ...A_SPEC, talosVersion, features: { ...A_SPEC.features, ...features } };
  return aCluster(1)
    .with({ wasReady: true, bootstrappedAt: T0, spec })
    .set({ id: 'workers', name: 'workers', role: 'worker', replicas: 1 })
    .machine('a', 'ready')
    .machine('w', 'ready', { setId: 'workers' })
    .seen('a', { talosVersion })
    .seen('w', { talosVersion });
}

describe('the scope', () => {
  const scopeOf = (given: SnapshotBuilder, asked: CaRotationView = ASKED): unknown =>
    planCaRotation(given.with({ caRotation: asked }).build()).steps.find(
      (one) => one.type === 'BeginCaRotation',
    )?.scope;

  it.each([
    ['Talos 1.14', cluster('1.14.7'), true],
    ['Talos 1.14 with a worker on 1.13', cluster('1.14.7').seen('w', { talosVersion: '1.13.9' }), true],
    ['Talos 1.13', cluster('1.13.9'), false],
    ['a member that awaits 1.14', cluster('1.14.7').seen('a', { talosVersion: '1.13.9' }), false],
    ['new members that would get 1.13', cluster('1.14.7').with({ workingRelease: '1.13.9' }), false],
  ])('follows the control plane, given %s', (_what, given, has) => {
    expect(scopeOf(given)).toMatchObject({ aggregatorCa: has, signingKey: has });
  });

  it('has the signing key only on request', () => {
    expect(scopeOf(cluster('1.14.7'), { ...ASKED, replaceSigningKey: false })).toMatchObject({
      aggregatorCa: true,
      signingKey: false,
    });
  });
});

describe('the waits', () => {
  const restart = { since: T0, triedAt: T0, done: true };
  const blocked = {
    renewals: 'blocked',
    bootstrappedAt: T0.toISOString(),
    since: T0.toISOString(),
    at: minute(1).toISOString(),
  } as const;
  const rotating = (now: number, more: Partial<CaRotationView>, features: object = {}): SnapshotBuilder =>
    cluster('1.14.7', features)
      .at(minute(now))
      .with({
        credentials: { crossSignedFrom: 1, nodes: blocked },
        caRotation: { ...ASKED, scope: SCOPE, restart, ...more },
      });
  const publishing = (now: number, more: Partial<CaRotationView> = {}): SnapshotBuilder =>
    rotating(now, { turnsLeft: 2, ...more }, { workloadIdentity: true });
  const outcomeOf = (given: SnapshotBuilder): string[] => {
    const { steps, waiting } = planCaRotation(given.build());
    return [
      ...steps.map((one) => (one.type === 'RecordKeyMilestone' ? one.milestone : one.type)),
      ...waiting.map(({ cause }) => cause),
    ];
  };

  it.each([
    ['the switch needs no wait without workload identity', rotating(5, { turnsLeft: 2 }), 'TurnAuthorities'],
    [
      'the publication is recorded at once',
      publishing(5).marked('w', { configHash: 'old' }),
      'keyPublishedAt',
    ],
    [
      'the switch waits an hour from the publication',
      publishing(64, { keyPublishedAt: minute(5) }),
      'KeyPublication',
    ],
    ['the switch follows that hour', publishing(65, { keyPublishedAt: minute(5) }), 'TurnAuthorities'],
    [
      'a longer grace period is named instead',
      publishing(6, { keyPublishedAt: minute(5), issueAfter: minute(90) }),
      'RotationGrace',
    ],
    [
      'a shorter grace period is not',
      publishing(6, { keyPublishedAt: minute(5), issueAfter: minute(30) }),
      'KeyPublication',
    ],
    [
      'the hour of the old key does not begin before a worker has switched',
      rotating(5, { turnsLeft: 1 }).marked('w', { configHash: 'old' }),
      'RotationAwaitsMachines',
    ],
    ['that hour begins when every machine has', rotating(5, { turnsLeft: 1 }), 'switchedAt'],
    [
      'the old key stays for that hour',
      rotating(64, { turnsLeft: 1, switchedAt: minute(5) }),
      'TokenRenewal',
    ],
    ['the old key goes after it', rotating(65, { turnsLeft: 1, switchedAt: minute(5) }), 'TurnAuthorities'],
    [
      'the aggregator CA alone needs no wait',
      rotating(5, { turnsLeft: 1, scope: { ...SCOPE, signingKey: false } }),
      'TurnAuthorities',
    ],
  ])('%s', (_what, given, outcome) => {
    expect(outcomeOf(given)).toEqual([outcome]);
  });

  it('leave the renewals of kubelets allowed while the key is being published', () => {
    const renewalsAt = (now: number): string =>
      wantedRenewals(
        publishing(now, { keyPublishedAt: minute(5) })
          .with({ credentials: {} })
          .build(),
      );
    expect([64, 65].map(renewalsAt)).toEqual(['allowed', 'blocked']);
  });

  it('say until when old tokens work, and hold up no other operation', () => {
    const plan = planCluster(rotating(6, { turnsLeft: 1, switchedAt: minute(5) }).build());
    expect(plan.explain.waiting).toEqual([
      {
        on: 'demo',
        cause: 'TokenRenewal',
        message: expect.stringContaining('until at least 2026-01-01T01:05:00Z'),
      },
    ]);
    // The console and `--wait` show the operation's step.
    expect(plan.progress.find(({ name }) => name === STEP.rotation)?.message).toMatch(
      /01:05:00Z.*create token Secrets again/,
    );
    expect(plan.complete).toBe(true);
  });
});

describe('the preview and the result', () => {
  const previewOf = (
    given: SnapshotBuilder,
    replaceSigningKey: boolean,
    secrets?: string[],
  ): Record<string, string> =>
    Object.fromEntries(
      previewRotation(given.build(), { replaceSigningKey }, secrets).map(({ topic = '', what }) => [
        topic,
        what,
      ]),
    );

  it.each([
    [['argocd/manager', 'flux/token'], 'These Secrets stop working: argocd/manager, flux/token.'],
    [[], 'The cluster has no service-account token Secrets.'],
    [undefined, 'did not list them, so run: kubectl get secrets -A --field-selector'],
  ])('name the token Secrets %j', (secrets, text) => {
    expect(previewOf(cluster('1.14.7'), true, secrets)['Token Secrets']).toContain(text);
  });

  it('say what an older Talos keeps, and why', () => {
    const { Credentials: ended, Unchanged: kept } = previewOf(cluster('1.13.9'), false);
    expect(ended).not.toContain('aggregator');
    expect(kept).toContain(
      'the aggregator CA, and service-account tokens with their signing key, because Talos before 1.14',
    );
  });

  it.each([
    [
      SCOPE,
      /^Ended .*the aggregator CA; the signing key and all earlier service-account tokens\. Kept (?!.*signing key)/,
    ],
    [
      { ...SCOPE, signingKey: false },
      /^Ended .*the aggregator CA\. Kept .*signing key, which is replaced only on request/,
    ],
    [
      { trustdToken: true, discoveryIdentity: false },
      /Kept .*the aggregator CA, .*because an earlier release of Quorate began/,
    ],
  ])('report the scope %j', (scope, text) => {
    expect(describeResult({ ...ASKED, scope }, false)).toMatch(text);
  });
});
