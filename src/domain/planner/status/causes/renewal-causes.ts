/** Waits of the renewal of old control-plane machines. */
import { isOperatorPause } from '../../../access/pause-owner';
import { STALE_STATUSES } from '../../../machines/stale-statuses';
import { firstFew } from '../../../shared/first-few';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import type { Remedy } from '../../model/remedy';
import type { RenewalWait, WaitOf } from '../../model/wait';
import { OPERATOR_COMMANDS, TENANT_COMMANDS } from '../advised-commands';
import { platformActs, tellOperators, tellTenant, tenantActs } from '../remedies';
import { RENEWAL_HOLDS } from '../renewal-condition';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';

const START = 'To renew the control plane now, run:';
const FIX_AND_START = 'Fix what the renewal waits for. To try again outside the window, run:';

export const RENEWAL_CAUSES: CauseRules<RenewalWait> = {
  AwaitsRenewal: {
    summary: 'the change follows once the members with stale pod statuses are renewed',
    text: ({ hostnames }) => `the change follows the renewal of ${firstFew(hostnames)}: ${STALE_STATUSES}`,
    actor: 'nobody',
  },
  RenewalUnsafe: {
    summary: 'the renewal is blocked: a reboot might not start the image that the machine runs',
    actor: 'nobody',
  },
  RenewalHeld: {
    summary: 'a pause, a freeze, a lock or the maintenance window defers a renewal that is nearly too late',
    text: ({ machine, hold, expiry }) =>
      `${machine.hostname} must be renewed, but ${RENEWAL_HOLDS[hold]}; ${expiry}`,
    actor: 'either',
    remedy: 'End the hold, or start the maintenance.',
    advise: adviseOnHold,
    stuck: { kind: 'Cluster', after: 0 },
    notifyAfterMs: 0,
  },
  RenewalOverdue: {
    summary: "a control-plane machine's renewal has not happened as planned, and is nearly too late",
    text: ({ machine, expiry }) => `the renewal of ${machine.hostname} is overdue; ${expiry}`,
    actor: 'either',
    remedy: 'Fix what the renewal waits for, and start the maintenance.',
    advise: ({ on }, { cluster }) =>
      cluster.managed
        ? platformActs(FIX_AND_START, OPERATOR_COMMANDS.overrideWindow(on))
        : tenantActs(FIX_AND_START, TENANT_COMMANDS.startWindow(on)),
    stuck: { kind: 'Cluster', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
};

function adviseOnHold({ on, hold, machine }: WaitOf<'RenewalHeld'>, { cluster }: ClusterSnapshot): Remedy {
  const onlyOperators = tellTenant('platform', 'Only a platform operator can end that.');
  switch (hold) {
    case 'platform':
      return tellOperators(
        onlyOperators,
        'End the freeze, or release the cluster after the platform restore.',
      );
    case 'pause':
      return cluster.pause !== undefined && isOperatorPause(cluster.pause)
        ? tellOperators(onlyOperators, '', OPERATOR_COMMANDS.resume(on))
        : tenantActs('', TENANT_COMMANDS.resume(on));
    case 'rollout':
      return tenantActs('', TENANT_COMMANDS.resumeRollout(on));
    case 'lock':
      return cluster.managed
        ? platformActs('Unlock the machine.')
        : tenantActs(
            'Remove the lock from the template, or run:',
            TENANT_COMMANDS.unlock(on, machine.hostname),
          );
    case 'window':
      return tenantActs(START, TENANT_COMMANDS.startWindow(on));
  }
}
