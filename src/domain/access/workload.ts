/** The rules for a job that logs in with a token from its CI service. Its exact subject is its only group. */
import { DomainError } from '../shared/errors';

export const JOB_LOGIN_MS = 3_600_000;

/** All repositories of a service share one issuer, so a pattern could let in a stranger's job. */
export function admitSubject(issuer: string, subject: string): void {
  if (subject.includes('*') || subject !== subject.trim()) {
    const message = `${issuer} is a workload issuer, and "${subject}" is not the exact subject of a job's token`;
    throw new DomainError('invalid', 'SUBJECT_NOT_EXACT', message);
  }
}

/** Says the same whether or not the tenant exists. */
export const refuseJob = (
  job: { readonly issuer: string; readonly subject: string },
  tenant: string,
): DomainError =>
  new DomainError(
    'forbidden',
    'JOB_NOT_ALLOWED',
    `${job.issuer}:${job.subject} has no role in tenant ${tenant}`,
  );
