import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { CredentialRecord } from '../../rotation/credential-record';
import { planCluster } from '../plan-cluster';

const NOW = 600_000;
const bootstrappedAt = T0.toISOString();
const nodes = { renewals: 'allowed', bootstrappedAt, since: bootstrappedAt, at: bootstrappedAt } as const;
const asked = { by: 'ada', at: T0, reason: 'theft' };

/** Attempts from `since` until `at`, in seconds before now. */
const tried = (since: number, at: number, more: object = {}): CredentialRecord => ({
  extensionCas: {
    rotations: 1,
    bootstrappedAt,
    since: later(NOW - since * 1000).toISOString(),
    at: later(NOW - at * 1000).toISOString(),
    ...more,
  },
});
const failure = 'denied';

const cluster = (rotations: number, credentials: CredentialRecord = {}): SnapshotBuilder =>
  aCluster(3)
    .at(later(NOW))
    .with({ wasReady: true, bootstrappedAt: T0, rotations, credentials })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready');

const lastPhase = (credentials?: CredentialRecord): SnapshotBuilder =>
  cluster(1, credentials).with({
    caRotation: { ...asked, turnsLeft: 0, restart: { since: T0, triedAt: T0, done: true } },
  });

const restored = (rotations: number, credentials?: CredentialRecord, from?: string): SnapshotBuilder => {
  const given = cluster(rotations, credentials);
  const clusterId = from ?? given.build().cluster.id;
  return given.with({
    restore: { ...asked, backupId: 'backup', clusterId, takenAt: T0, begunAt: T0, formerNodes: [] },
  });
};

const bootstrapSpec = { clusterUUID: 'other', snapshot: 'backup' };
const EARLIER_ETCD = { bootstrappedAt: later(-1).toISOString() };

it.each([
  ['a cluster that has never rotated is left alone', cluster(0), []],
  ['a cluster that an earlier release rotated is cleaned', cluster(1), ['DropReplacedCas']],
  ['it is cleaned once', cluster(1, tried(500, 500)), []],
  ['it is cleaned again after a second rotation', cluster(2, tried(500, 500)), ['DropReplacedCas']],
  [
    "a cluster whose template names another's backup is cleaned",
    cluster(0).with({ spec: { ...A_SPEC, controlPlane: { ...A_SPEC.controlPlane, bootstrapSpec } } }),
    ['DropReplacedCas'],
  ],
  [
    "a cluster that 0.6.0 restored from another's backup is cleaned",
    cluster(0, { nodes }),
    ['DropReplacedCas'],
  ],
  ['a rotation waits while an API server has the old CA', lastPhase().marked('b', { configHash: 'old' }), []],
  ['a rotation cleans before it ends', lastPhase(), ['DropReplacedCas']],
  ['a rotation ends after that', lastPhase(tried(1, 1)), ['EndCaRotation']],
  ['a failure is not repeated at once', lastPhase(tried(5, 5, { failure })), []],
  [
    'a failure holds the rotation and is repeated',
    lastPhase(tried(60, 40, { failure })),
    ['DropReplacedCas'],
  ],
  ['a failure holds the rotation for 5 minutes', lastPhase(tried(310, 5, { failure })), ['EndCaRotation']],
  ['a failure is repeated after the rotation', cluster(1, tried(600, 400, { failure })), ['DropReplacedCas']],
  ['a restore without any rotation ends at once', restored(0), ['EndRestore']],
  [
    'a restore after a rotation cleans first',
    restored(1, tried(500, 500, EARLIER_ETCD)),
    ['DropReplacedCas'],
  ],
  [
    "a restore of another cluster's backup cleans first",
    restored(0, { nodes }, 'other'),
    ['DropReplacedCas'],
  ],
  ['a failure does not hold a restore', restored(1, tried(1, 1, { failure })), ['EndRestore']],
])('replaced CAs: %s', (_what, given, expected) => {
  const types = planCluster(given.build()).steps.map(({ type }) => type);
  expect(types.filter((type) => /^(Drop|End)/.test(type))).toEqual(expected);
});
