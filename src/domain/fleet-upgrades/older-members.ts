/** Up to release 0.7.0, a cluster of a rollout had no stored cause. These are the words that those releases stored. */
import { MEMBER_CAUSES, type MemberCause } from './fleet-member';

const OLDER_WORDS: Readonly<Partial<Record<MemberCause, RegExp>>> = {
  Degraded: /^it is Degraded$/,
  NotDue: /^the cluster no longer needs this release$/,
  Restored: /^restored(;|$)/,
  NoRestoreNeeded: /^no restore was needed: /,
  NotRestored: /^not restored/,
};

interface StoredMember {
  readonly cause: string | null;
  readonly message: string;
}

export const storedCauseOf = ({ cause, message }: StoredMember): MemberCause | undefined =>
  MEMBER_CAUSES.find((one) => (cause === null ? OLDER_WORDS[one]?.test(message) === true : one === cause));

/** Those releases also quoted a tenant's hold, with its user and reason, and its budgets. Both end the message. */
export const withoutTenantNames = (message: string): string =>
  message
    .replace(/\b(paused|aborted) by (?:token|user|support):[^]*/, '$1 by the tenant')
    .replace(/\bblocked by PodDisruptionBudget [^]*/, 'blocked by a PodDisruptionBudget');
