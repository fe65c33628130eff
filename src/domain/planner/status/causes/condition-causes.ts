/** Halts that a condition states. Their rows need no snapshot, so the API applies them to stored conditions too. */
import type { ConditionWait, Wait } from '../../model/wait';
import { ANY_MACHINE, TENANT_COMMANDS } from '../advised-commands';
import { tenantActs } from '../remedies';
import type { CauseRules } from './cause-rule';

const { listUpgrades, retry, unlock, sync } = TENANT_COMMANDS;

const quote = ({ condition }: ConditionWait): string => condition.message;

export const CONDITION_CAUSES = {
  Aborted: {
    summary: 'the upgrade was aborted',
    tenantText: quote,
    actor: 'tenant',
    remedy: 'Retry the rollout, return to the running version, or choose another.',
    advise: ({ on }: Wait) =>
      tenantActs(
        `To choose another version or the running one, see ${listUpgrades(on)}. To continue the upgrade, run:`,
        retry(on),
      ),
    stuck: 'never',
    notifyAfterMs: 'never',
  },
  DroppedApisInUse: {
    summary: 'clients still use APIs that the new Kubernetes version removes',
    tenantText: quote,
    actor: 'tenant',
    remedy: 'Update those clients, or retry the rollout to upgrade anyway.',
    advise: ({ on }: Wait) => tenantActs('Update those clients, or upgrade anyway:', retry(on)),
    stuck: 'never',
    notifyAfterMs: 0,
  },
  Locked: {
    summary: 'only locked machines lack a change',
    tenantText: quote,
    actor: 'tenant',
    remedy: 'Unlock them.',
    advise: ({ on }: Wait) =>
      tenantActs('Remove the lock from the template, or run:', unlock(on, ANY_MACHINE)),
    stuck: 'never',
    notifyAfterMs: 'never',
  },
  ManifestRefused: {
    summary: 'the Kubernetes API refuses a manifest',
    tenantText: quote,
    actor: 'tenant',
    remedy: 'Fix the manifest.',
    advise: () => tenantActs('Fix the manifest, then run:', sync()),
    stuck: 'never',
    notifyAfterMs: 0,
  },
  VersionAhead: {
    summary: "a machine runs a newer version than the template's",
    tenantText: quote,
    actor: 'tenant',
    remedy: 'Set that version in the template.',
    advise: () => tenantActs('Set that version in the template, then run:', sync()),
    stuck: 'never',
    notifyAfterMs: 0,
  },
  Withdrawn: {
    summary: 'the wanted Talos release has been withdrawn',
    tenantText: quote,
    actor: 'tenant',
    remedy: 'Return to the running release, or choose a newer one.',
    advise: () =>
      tenantActs('Set the running Talos release or a newer one in the template, then run:', sync()),
    stuck: 'never',
    notifyAfterMs: 0,
  },
} satisfies CauseRules<ConditionWait>;
