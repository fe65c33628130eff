import type { Input } from '../../api/routes';
import { usageError } from '../../cli-error';
import { secondsFlag } from '../session';

type FirstMember = NonNullable<Input<'post', '/tenants'>['body']['members']>[number];

/** A group's name may have `=` and `,`, so it ends only where the rest is a role with its terms. */
const MEMBER = /^([^:]+):(.+?)=([a-z]+)((?:,(?:cluster=[^,]+|ttl=[^,]+|preview))*)$/;

/** Reads a value of `--member`. */
export function parseMember(text: string): FirstMember {
  const [, issuer, group, role, rest = ''] = MEMBER.exec(text) ?? [];
  if (issuer === undefined || group === undefined || role === undefined) {
    throw usageError(
      `--member ${text} is not in ISSUER:GROUP=ROLE format`,
      'use a value such as corp:developers=operator, followed by any of ,cluster=PREFIX* ,ttl=DURATION and ,preview',
    );
  }
  const terms = rest.split(',');
  const valuesOf = (name: string): string[] =>
    terms.filter((term) => term.startsWith(`${name}=`)).map((term) => term.slice(name.length + 1));
  const clusters = valuesOf('cluster');
  const [ttl, second] = valuesOf('ttl');
  if (second !== undefined) {
    throw usageError(`--member ${text} has two values of ttl`, 'remove one of them');
  }
  return {
    issuer,
    group,
    role,
    ...(clusters.length > 0 && { clusters }),
    ...(ttl !== undefined && { ttlSeconds: secondsFlag('ttl', ttl) }),
    ...(terms.includes('preview') && { preview: true }),
  };
}
