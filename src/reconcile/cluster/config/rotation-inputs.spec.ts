import { A_SPEC, later, T0 } from '../../../../test/support/a-cluster';
import { aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { SETTINGS } from '../../../../test/support/step-tools';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { remember } from '../../../domain/machines/machine-history';
import { NEWEST_PLATFORM_REVISION } from '../../../domain/platform-config/platform-config';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { machineConfigInput } from './machine-config-inputs';
import { retiringSecretsOf } from './rotation-inputs';
import type { CaRotationView } from '../../../domain/planner/model/stored/secrets';

const etcd = { memberId: '1', members: [], isLearner: false, alarms: [], leaderId: '1' };
const READY: MachineFacts = { contact: 'configured', stage: 'running', ready: true, etcd };

describe('the old trustd token and discovery identity', () => {
  const member = (id: string, order: number, facts: Partial<MachineFacts> = {}): MachineRow =>
    aMachineRow(id, { firstSeenAt: later(order), history: { healthyAt: T0 }, facts: { ...READY, ...facts } });
  const rowsWith = (more: Partial<CaRotationView>, ...machines: MachineRow[]): ClusterRows => {
    const scope = { trustdToken: true, discoveryIdentity: true };
    const caRotation = { by: 'ada', at: T0, reason: '', scope, turnsLeft: 2, ...more };
    return clusterRows({ cluster: { caRotation }, machines });
  };
  const keptBy = (rows: ClusterRows, role: 'control-plane' | 'worker' = 'control-plane'): string[] =>
    rows.machines.map((machine) => retiringSecretsOf(rows, role, machine).join());
  const OLD = { hasRetiringIdentity: true } as const;

  test('stay on the oldest member and on all members until the workers have switched', () => {
    const members = [member('a', 2), member('b', 1)];
    expect(keptBy(rowsWith({}, ...members))).toEqual(['cluster', 'trustdToken,cluster']);
    expect(keptBy(rowsWith({ workersSwitched: true }, ...members))).toEqual(['', '']);
  });

  test('are given to a worker only for its start', () => {
    const workers = [member('v', 1), aMachineRow('new')];
    expect(keptBy(rowsWith({}, ...workers), 'worker')).toEqual(['', 'trustdToken,cluster']);
    expect(keptBy(rowsWith({ workersSwitched: true }, ...workers), 'worker')).toEqual(['', '']);
  });

  test('a new member starts with the old identity while another member has it', () => {
    const given = (facts: Partial<MachineFacts>): ClusterRows =>
      rowsWith({ workersSwitched: true }, member('a', 1, facts), aMachineRow('new'));
    expect([keptBy(given(OLD)), keptBy(given({}))]).toEqual([
      ['', 'cluster'],
      ['', ''],
    ]);
  });

  test('no further member switches while the control plane is at two providers', () => {
    const request = {
      id: 'r',
      name: 'r',
      setId: aSetRow().id,
      createdAt: T0,
      neverClaimed: false,
      givenUp: false,
      outdated: false,
      moveSide: 'none',
      placement: 'current',
    } as const;
    const rows = rowsWith({ workersSwitched: true }, member('a', 1), member('b', 2, OLD));
    expect(
      keptBy({
        ...rows,
        requests: [
          { ...request, phase: 'Joined', placement: 'former' },
          { ...request, phase: 'Joined' },
        ],
      }),
    ).toEqual(['', 'cluster']);
  });
});

describe('the serving chain', () => {
  const chainOf = (cluster: Partial<ClusterRow>, chainNames?: string[], patch = '{}'): string[] => {
    const machine = aMachineRow('a', { history: { ...(chainNames && { chainNames }) } });
    const rows = clusterRows({
      cluster: { konnectivityDefault: true, credentials: { crossSignedFrom: 4 }, ...cluster },
      patches: [{ name: 'own', weight: 100, origin: 'tenant', content: patch }],
    });
    const { patches } = machineConfigInput(rows, aSetRow(), machine, SETTINGS);
    const text = patches.flatMap(({ origin, content }) => (origin === 'managed' ? content : [])).join();
    const parts = { sidecar: 'publish()', flag: 'serving.pem:kubernetes"', issued: '<issuedCertificate>' };
    return Object.entries(parts).flatMap(([name, mark]) => (text.includes(mark) ? name : []));
  };
  const seen = ['kubernetes'];

  test.each([
    [
      'is absent after a rotation by an earlier release',
      chainOf({ secretsRevision: 3, credentials: undefined }),
      [],
    ],
    ['is absent until the first phase', chainOf({ secretsRevision: 3 }, seen), []],
    ['gets no flag until its file was seen', chainOf({ secretsRevision: 4 }), ['sidecar']],
    [
      "has Quorate's certificate during a rotation",
      chainOf({ secretsRevision: 5 }, seen),
      ['sidecar', 'flag', 'issued'],
    ],
    ["has Talos's certificate afterwards", chainOf({ secretsRevision: 6 }, seen), ['sidecar', 'flag']],
    ['is absent without konnectivity', chainOf({ secretsRevision: 6, konnectivityDefault: false }, seen), []],
    [
      'yields to a patch with the same flag',
      chainOf({ secretsRevision: 6 }, seen, 'tls-sni-cert-key: a,b'),
      [],
    ],
  ])('%s', (_what, parts, expected) => {
    expect(parts).toEqual(expected);
  });

  const file = (...names: string[]): Partial<MachineFacts> => ({ servingChain: { names, isNewest: true } });
  test.each<[string, Partial<MachineFacts>, string[] | undefined]>([
    ['a new name replaces the names', file('a', 'c'), ['a', 'c']],
    ['a dropped name changes nothing', file('a'), ['a', 'b']],
    ['an unhealthy machine keeps its names', { ...file('c'), ready: false }, ['a', 'b']],
    ['an unreachable machine keeps them', { contact: 'unreachable' }, ['a', 'b']],
    [
      'a booting machine without the file keeps them',
      { stage: 'booting', servingChain: 'missing' },
      ['a', 'b'],
    ],
    ['a running machine without the file loses them', { servingChain: 'missing' }, undefined],
    ['a wiped machine loses them', { contact: 'maintenance' }, undefined],
  ])('%s', (_what, facts, names) => {
    const known = { history: { chainNames: ['a', 'b'] } };
    expect(remember(known, { ...READY, ...facts }, 'control-plane', T0).chainNames).toEqual(names);
  });
});

describe('the old and the new keys', () => {
  const ALL = { trustdToken: false, discoveryIdentity: false, aggregatorCa: true, signingKey: true };
  const ON_1_14 = { ...READY, talosVersion: '1.14.7' };
  function partsOf(
    secretsRevision: number,
    scope: CaRotationView['scope'],
    facts: MachineFacts = ON_1_14,
  ): string[] {
    const caRotation = { by: 'ada', at: T0, reason: '', scope, turnsLeft: 3 - secretsRevision };
    const spec = { ...A_SPEC, talosVersion: '1.14.7' };
    const platformConfig = { revision: NEWEST_PLATFORM_REVISION };
    const rows = clusterRows({
      cluster: {
        konnectivityDefault: true,
        managed: true,
        platformConfig,
        spec,
        secretsRevision,
        caRotation,
      },
    });
    const machine = aMachineRow('a', {
      facts,
      ...(facts.contact === 'configured' && { configAppliedAt: T0 }),
    });
    const { acceptsBothKeys, patches } = machineConfigInput(rows, aSetRow(), machine, SETTINGS);
    const reviewsBoth = patches.some(({ content }) => content.includes('<newPublicKey>'));
    return [...(acceptsBothKeys ? ['API server'] : []), ...(reviewsBoth ? ['konnectivity'] : [])];
  }

  test.each([
    ['are not in the config before the first phase', partsOf(0, ALL), []],
    ['are both accepted in the first phase', partsOf(1, ALL), ['API server', 'konnectivity']],
    ['are both accepted in the second phase', partsOf(2, ALL), ['API server', 'konnectivity']],
    ['are not in the config of the last phase', partsOf(3, ALL), []],
    [
      'leave konnectivity alone if the signing key stays',
      partsOf(1, { ...ALL, signingKey: false }),
      ['API server'],
    ],
    [
      'change no config of a rotation that 0.8.0 began',
      partsOf(1, { trustdToken: true, discoveryIdentity: false }),
      [],
    ],
    [
      'need no document on a machine that booted Talos 1.13',
      partsOf(1, ALL, { contact: 'maintenance', talosVersion: '1.13.9' }),
      ['konnectivity'],
    ],
    [
      'are in the first config of one that booted Talos 1.14',
      partsOf(1, ALL, { contact: 'maintenance', talosVersion: '1.14.7' }),
      ['API server', 'konnectivity'],
    ],
  ])('%s', (_what, parts, expected) => {
    expect(parts).toEqual(expected);
  });
});
