/** What an API server can lack although it serves: leading controllers, and a path to the workers. Neither leads to a repair. */
import type { Blocked, BlockingWebhook } from '../../../kubernetes/blocking-webhooks';
import { hasKilledServer } from '../../../machines/machine-history';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { activeMachines, memberMachines } from '../supply/member-machines';

interface Probed {
  readonly machines: readonly Pick<MachineView, 'gone' | 'facts' | 'history'>[];
  readonly now: Date;
}

/** A leader that restarts, and agents that reconnect, take less. */
export const CONTROLLER_OUTAGE_MS = 2 * MINUTE_MS;

const servers = (snapshot: ClusterSnapshot): readonly MachineView[] =>
  activeMachines(snapshot).filter(({ facts }) => facts?.kubernetesReady === true);

/** An open alarm ends only when the outage has. */
const hasLasted = (
  { cluster }: ClusterSnapshot,
  { factsAt }: MachineView,
  since: Date | undefined,
): boolean =>
  since !== undefined &&
  (cluster.alarm === 'at-risk' || (factsAt ?? since).getTime() - since.getTime() >= CONTROLLER_OUTAGE_MS);

/** The components whose leases have stayed expired. */
export const stalledControllers = (snapshot: ClusterSnapshot): readonly string[] => [
  ...new Set(
    servers(snapshot)
      .filter((m) => hasLasted(snapshot, m, m.history.leaderlessSince))
      .flatMap(({ facts }) => facts?.expiredLeases ?? []),
  ),
];

/** Whether an API server has stayed without a konnectivity agent, although a worker is Ready. */
export const isCutOffFromWorkers = (snapshot: ClusterSnapshot): boolean =>
  memberMachines(snapshot).some(({ role, facts }) => role === 'worker' && facts?.nodeReady === true) &&
  servers(snapshot).some((m) => hasLasted(snapshot, m, m.history.agentlessSince));

/** Undefined if no API server has listed the webhooks. */
export const blockingWebhooks = (snapshot: ClusterSnapshot): readonly BlockingWebhook[] | undefined =>
  servers(snapshot).find(({ facts }) => facts?.blockingWebhooks !== undefined)?.facts?.blockingWebhooks;

export const webhookThatBlocks = (snapshot: ClusterSnapshot, what: Blocked): string | undefined =>
  blockingWebhooks(snapshot)?.find(({ blocks }) => blocks.includes(what))?.configuration;

export const hasKills = ({ machines, now }: Probed): boolean =>
  machines.some(({ history }) => hasKilledServer(history, now));

/** Anyone can get a konnectivity server killed. That cuts off the webhooks, and one on leases then stops the controllers. */
export const isStoppedByKill = (probed: Probed): boolean =>
  hasKills(probed) &&
  probed.machines.some(
    ({ gone, facts }) => !gone && facts?.blockingWebhooks?.some(({ blocks }) => blocks.includes('leases')),
  );
