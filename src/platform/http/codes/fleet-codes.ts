import type { ProblemCode } from './problem-code';

export const FLEET_CODES: Readonly<Record<string, ProblemCode>> = {
  PLATFORM_FROZEN: {
    status: 503,
    title: 'Changes are temporarily frozen',
    retryable: true,
    help: 'Clusters keep running. Retry after an operator lifts the freeze: quorate platform status.',
  },
  DATABASE_OUTDATED: {
    status: 503,
    title: "Quorate's database has lost recent changes",
    retryable: true,
    help: 'Clusters keep running. Retry after an operator has recovered the database; "quorate-admin doctor" tells them how.',
  },
  RECOVERY_DRILL: {
    status: 409,
    title: 'This installation is a recovery drill',
    help: 'A drill is a restored copy that cannot affect clusters, backups or webhooks. Send the request to the original installation.',
  },
  STANDBY_POOL_INVALID: {
    status: 422,
    title: 'A new cluster cannot have this size, provider and versions',
    help: 'List the choices: quorate size list and quorate release list.',
  },
  STANDBY_POOL_NOT_FOUND: {
    status: 404,
    title: 'Standby pool not found',
    help: 'List them: quorate platform standby list. Give the versions as they were set, or none for the default.',
  },
  FLEET_UPGRADE_NOT_FOUND: {
    status: 404,
    title: 'Fleet upgrade not found',
    help: 'List them: quorate fleet upgrade list.',
  },
  FLEET_UPGRADE_EMPTY: {
    status: 409,
    title: 'No cluster would be upgraded',
    help: 'quorate fleet status shows the running versions. Clusters upgrade one minor version at a time. If an earlier upgrade to these versions has halted, its clusters need a retry instead.',
  },
  FLEET_UPGRADE_REFUSED: {
    status: 409,
    title: 'The first clusters cannot be upgraded',
    help: 'Choose compatible versions: quorate release list.',
  },
  FLEET_UPGRADE_OPEN: {
    status: 409,
    title: 'Another fleet upgrade is in progress',
    help: 'Wait for it to finish, or abort it: quorate fleet upgrade list. An aborted one ends shortly after its clusters in progress.',
  },
  FLEET_UPGRADE_OVER: {
    status: 409,
    title: 'The fleet upgrade has ended',
    help: 'Start another for the clusters that are left: quorate fleet upgrade start.',
  },
};
