import { forgivenAfterRetry } from './forgiven-after-retry';

const failures = ['acme', 'beta'].map((id) => ({ clusterId: id, name: `${id}/shop`, tenantFailure: true }));

test.each([
  ['the acknowledged failure', 'acme', 0],
  ['a later failure', 'beta', 1],
])('a retry of %s (%s) leaves %i acknowledged tenants', (_title, retried, expected) => {
  const after = forgivenAfterRetry({ forgiven: 0, forgivenTenants: 1 }, failures, [retried]);
  expect(after.forgivenTenants).toBe(expected);
});
