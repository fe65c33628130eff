import type { ProblemCode } from './problem-code';

export const FLEET_CODES: Readonly<Record<string, ProblemCode>> = {
  PLATFORM_FROZEN: {
    status: 503,
    title: 'Changes are frozen for a while',
    retryable: true,
    help: 'Clusters go on as they are. Repeat the request when the staff of the platform have ended it: quorate platform status.',
  },
  FLEET_UPGRADE_NOT_FOUND: {
    status: 404,
    title: 'There is no such fleet upgrade',
    help: 'List them: quorate fleet upgrade list.',
  },
  FLEET_UPGRADE_EMPTY: {
    status: 409,
    title: 'No cluster would be upgraded',
    help: 'quorate fleet status counts the versions that run. A cluster goes up by one minor at a time.',
  },
  FLEET_UPGRADE_REFUSED: {
    status: 409,
    title: 'The first clusters would refuse these versions',
    help: 'Choose versions that fit each other: quorate release list.',
  },
  FLEET_UPGRADE_OPEN: {
    status: 409,
    title: 'Another fleet upgrade is under way',
    help: 'Wait for its end, or abort it: quorate fleet upgrade list.',
  },
  FLEET_UPGRADE_OVER: {
    status: 409,
    title: 'The fleet upgrade has ended',
    help: 'Start another for the clusters that are left: quorate fleet upgrade start.',
  },
};
