import { randomUUID } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { bindingsOf } from '../../domain/access/choose-binding';
import { loginGroups } from '../../domain/access/kubernetes-identity';
import { subjectOf } from '../../domain/access/person';
import { JOB_LOGIN_MS, refuseJob } from '../../domain/access/workload';
import { DomainError } from '../../domain/shared/errors';
import { deriveApiToken, hashToken } from '../../platform/api-token';
import { DerivedKeys } from '../../platform/http/derived-keys';
import { newId } from '../../platform/ids';
import { WorkloadIssuers } from '../access/workload-issuers';
import { chooseLogin } from './choose-login';
import type { JobLogin, LoginGrant } from './create-login.command';
import { loggingFailure } from './log-failed-login';
import { SignInRepository } from './sign-in.repository';
import { SpentJobTokenRepository } from './spent-job-token.repository';

export interface JobRequest {
  readonly token: string;
  readonly tenant: string;
  /** The job's own secret. Requests with the same one get the same login. */
  readonly key?: string | undefined;
}

/**
 * Exchanges a job's token for one login. The login's secret derives from the job's key, so a request that is repeated,
 * or that several commands of the job send at once, gets the same login. Whoever has only the token gets nothing.
 */
@Injectable()
export class WorkloadSignIn {
  constructor(
    private readonly issuers: WorkloadIssuers,
    private readonly directory: SignInRepository,
    private readonly spent: SpentJobTokenRepository,
    private readonly keys: DerivedKeys,
  ) {}

  exchange(request: JobRequest): Promise<{ readonly grant: LoginGrant; readonly login: JobLogin }> {
    return loggingFailure(async () => {
      const { tenant, key = randomUUID() } = request;
      const job = await this.issuers.verify(request.token, tenant === 'platform' ? 'platform' : 'tenants');
      const identity = { issuer: job.issuer, groups: [job.subject] };
      const roles = bindingsOf(await this.directory.offeredToJob(job, tenant), identity);
      const chosen = chooseLogin(roles, { tenant }, () => refuseJob(job, tenant));
      const subject = subjectOf(job.issuer, job.subject);
      const token = deriveApiToken(this.keys.mac('job-login', JSON.stringify([subject, tenant, key])));
      const hash = hashToken(token);
      const first = await this.spent.spend(job, hash, new Date());
      const expiresAt = new Date(Math.min(first.spentAt.getTime(), Date.now()) + JOB_LOGIN_MS);
      if (Buffer.compare(first.loginHash, hash) !== 0 || expiresAt.getTime() <= Date.now()) {
        throw new DomainError('unauthenticated', 'JOB_TOKEN_USED', '');
      }
      return {
        grant: { ...chosen, id: newId(), subject, groups: loginGroups(identity) },
        login: { token, expiresAt, run: job.run },
      };
    });
  }
}
