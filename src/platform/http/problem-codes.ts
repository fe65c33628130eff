import { ACCESS_CODES } from './codes/access-codes';
import type { ProblemCode } from './codes/problem-code';
import { REQUEST_CODES } from './codes/request-codes';
import { FLEET_CODES } from './codes/fleet-codes';
import { CLUSTER_CODES } from './codes/cluster-codes';
import { BACKUP_CODES } from './codes/backup-codes';
import { RELEASE_CODES } from './codes/release-codes';
import { PROVIDER_CODES } from './codes/provider-codes';
import { NOTIFICATION_CODES } from './codes/notification-codes';
import { OPERATION_CODES } from './codes/operation-codes';

/**
 * All API problem codes with their HTTP status. `npm run generate` writes docs/reference/problems.md from
 * them, and a test fails if a thrown code is not listed.
 */
export const PROBLEM_CODES: Readonly<Record<string, ProblemCode>> = {
  ...REQUEST_CODES,
  ...ACCESS_CODES,
  ...FLEET_CODES,
  ...CLUSTER_CODES,
  ...BACKUP_CODES,
  ...RELEASE_CODES,
  ...PROVIDER_CODES,
  ...OPERATION_CODES,
  ...NOTIFICATION_CODES,
};
