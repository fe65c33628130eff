import { randomBytes } from 'node:crypto';
import { WorkloadIssuers } from '../../src/modules/access/workload-issuers';
import { WorkloadIssuer } from '../fakes/workload-issuer';
import type { TestApi, TestTenant } from './api';

export interface LoggedInJob {
  readonly login: string;
  /** The token that was exchanged for the login. */
  readonly idToken: string;
  /** The job as `ISSUER:SUBJECT`. */
  readonly member: string;
  /** Removes the member. */
  readonly remove: () => Promise<unknown>;
}

/** Adds a workload issuer to a running API, grants one of its jobs a role, and logs that job in. */
export async function logInJob(api: TestApi, tenant: TestTenant, grant: object): Promise<LoggedInJob> {
  const issuer = await WorkloadIssuer.start();
  const name = `ci-${randomBytes(4).toString('hex')}`;
  const group = 'repo:acme/clusters:environment:Production, EU';
  (api.app.get(WorkloadIssuers).issuers as unknown[]).push(issuer.entry(name, 'quorate'));
  const token = await api.token(tenant, 'admin');
  const path = `tenants/${tenant}/role-bindings`;
  const binding = await api.send('POST', path, { token, body: { issuer: name, group, ...grant } });
  const idToken = issuer.token({ sub: group, aud: 'quorate' });
  const exchanged = await api.send('POST', 'auth/job-login', { body: { token: idToken, tenant } });
  await issuer.stop();
  expect([binding.status, exchanged.status]).toEqual([201, 201]);
  const remove = (): Promise<unknown> => api.send('DELETE', `${path}/${binding.body.id}`, { token });
  return { login: exchanged.body.token, idToken, member: `${name}:${group}`, remove };
}
