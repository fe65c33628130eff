/** What to do about a refused token, for each place that the CLI can have it from. */
import type { Context } from './config-file';

export function contextRemedy({ name, endpoint, tenant, renewable }: Context): string {
  const flags = [
    ...(tenant === '' ? [] : [`--tenant ${tenant}`]),
    ...(name === tenant ? [] : [`--context ${name}`]),
  ];
  const logIn = (method: string): string => ['quorate login', endpoint, method, ...flags].join(' ');
  return renewable === true
    ? `Your login has ended. Log in again, with --device if this machine has no browser: ${logIn('--browser')}`
    : `The API token of context ${name} has expired, or was revoked or rotated. Ask an admin for a new one, and run: ${logIn('--token-stdin')}`;
}

export const ENVIRONMENT_REMEDY =
  'The token in QUORATE_TOKEN is incorrect, has expired, or was revoked or rotated. Ask an admin for a new one.';

export const JOB_REMEDY =
  "The job's login has ended. Check that its member still has a role in quorate member list, and run the job again.";
