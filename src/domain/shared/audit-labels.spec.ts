import { describeDetail, withNames } from './audit-labels';

const GRANT = '019b0000-0000-7000-8000-00000000000a';
const OTHER = '019b0000-0000-7000-8000-0000000000bb';
const names = { [GRANT]: 'corp:sre' };

test.each([
  [`role-binding/${GRANT}`, 'role-binding/corp:sre'],
  [`token/login-${GRANT}`, 'token/login-corp:sre'],
  [`machine/${OTHER}`, 'machine/…000000bb'],
])('%s is shown as %s', (object, shown) => {
  expect(withNames(object, names)).toBe(shown);
});

test.each([
  [{ ttlSeconds: 7200, revocable: true }, 'Lifetime: 2 h; Revocable: yes'],
  [{ cpus: 2, memoryBytes: 2 ** 32 }, 'CPUs: 2; Memory: 4 GiB'],
  [{ code: 'CLUSTER_NOT_FOUND', count: 1 }, 'Cause: cluster not found'],
  [{ code: 'FORBIDDEN', count: 3 }, 'Cause: forbidden; Count: 3'],
  [
    { role: 'admin', former: { role: 'viewer', clusters: null } },
    'Role: admin; Before: Role viewer, Clusters all',
  ],
  [{ ended: [`group/${GRANT}`], kept: [] }, 'Ended: group/corp:sre; Kept: none'],
  [{ labels: { costCenter: 'A1', rack: null } }, 'Labels: costCenter=A1, rack removed'],
  [{ reason: `see ${OTHER}`, operation: OTHER }, `Reason: see ${OTHER}`],
  [
    { changed: ['features.auditLog', 'workers.db.patches.myDisk.v2'] },
    'Changed: features › audit log, workers › db › patches › myDisk.v2',
  ],
  [{ overrode: 'QuorumAtRisk' }, 'Overrode: Quorum at risk'],
])('the detail %j is shown as "%s"', (detail, shown) => {
  expect(
    describeDetail(detail, names)
      .map(({ label, text }) => `${label}: ${text}`)
      .join('; '),
  ).toBe(shown);
});
