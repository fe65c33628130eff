/** A machine that its provider cannot prove to be ours. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { HOUR_MS } from '../../shared/units';
import type { MachineRequestView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const word = { by: 'token:ann', at: T0, reason: 'why' };
const undecided = { ofPlatform: true };
const planOf = (given: SnapshotBuilder) => planCluster(given.build());
const stepsOf = (given: SnapshotBuilder) =>
  planOf(given).steps.map(({ type, target }) => `${type} ${target}`);
const decisionsOf = (given: SnapshotBuilder) =>
  planOf(given).stuck.filter(({ waitsFor }) => waitsFor === 'DeletionDecision');

const deleted = (request: Partial<MachineRequestView>, state: 'down' | 'maintenance' = 'down') =>
  aCluster(1)
    .with({ deleteRequestedAt: T0, teardownStartedAt: T0 })
    .at(later(HOUR_MS))
    .machine('a', state)
    .leaving('a', { gateOpenedAt: T0, providerHealth: 'Healthy', undecided, ...request });

test("a silent machine of the platform is listed for the operator, with no provider in the tenant's advice", () => {
  const [entry] = decisionsOf(deleted({}));
  expect(entry).toMatchObject({ name: 'a', forceable: true, ofPlatform: true });
  expect(entry?.operatorAction).toMatch(/start it.*--destroy.*may be another VM's.*force-delete demo a/);
  expect(`${entry?.message} ${entry?.action}`).not.toMatch(/provider|VM/);
  expect(stepsOf(deleted({}))).toEqual([]);
});

test("a silent machine of the tenant's own provider is the tenant's to decide", () => {
  const [entry] = decisionsOf(deleted({ undecided: { ofPlatform: false } }));
  expect(entry?.action).toContain('force-delete demo a');
  expect(entry).not.toHaveProperty('ofPlatform');
});

test('a machine that answers again needs no decision', () => {
  expect(decisionsOf(deleted({}, 'maintenance'))).toEqual([]);
});

test('a forced removal forgets the machine although its provider is online', () => {
  expect(planOf(deleted({ endForced: word })).steps).toMatchObject([{ type: 'ForgetRequest', forced: true }]);
});

test('an approval is passed on to the provider', () => {
  expect(planOf(deleted({ undecided: { ...undecided, approvedAt: T0 } })).steps).toMatchObject([
    { type: 'RequestDeprovision', approvedAt: T0 },
  ]);
});

test('a control plane whose replaced machine awaits a decision is Ready again', () => {
  const given = ['a', 'b', 'd']
    .reduce(
      (cluster, name) => cluster.machine(name, 'ready', { history: { healthyAt: T0, memberId: name } }),
      aCluster(3).at(later(HOUR_MS)).with({ bootstrappedAt: T0, wasReady: true }),
    )
    .machine('c', 'down', { removal: { leftAt: T0 } })
    .leaving('c', { gateOpenedAt: T0, undecided });
  expect(decisionsOf(given)).toHaveLength(1);
  expect(planOf(given).conditions.find(({ type }) => type === 'Ready')?.status).toBe('True');
});

test.each([
  ['no decision', {}, false],
  ['a forced removal', { endForced: word }, true],
])('a machine that never joined, with %s, is given up: %s', (_, decision, isGivenUp) => {
  const given = aCluster(1).request('a', { phase: 'Failed', neverClaimed: false, undecided, ...decision });
  expect(decisionsOf(given)).toHaveLength(1);
  expect(stepsOf(given).includes('RequestDeprovision a')).toBe(isGivenUp);
});
