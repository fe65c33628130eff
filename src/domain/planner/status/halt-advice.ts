/** Advises on a halted upgrade or config rollout. One on a managed control plane is the platform's to resolve. */
import type { ConditionDraft } from '../../shared/condition';
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import type { Failure } from '../model/failed-changes';
import type { Remedy } from '../model/remedy';
import { isManaged } from '../observe/supply/is-run-by-platform';
import { whyDropped } from '../upgrades/prepare-component';
import { remedyForOverload } from './advise-on-overload';
import { TENANT_COMMANDS, OPERATOR_COMMANDS, type TenantCommand } from './advised-commands';
import { refuseOperatorRetry } from './operator-retry';
import { tenantActs, tellTenant, tellOperators } from './remedies';
import { activeMachines } from '../observe/supply/member-machines';
import { upgradeHoldOf } from '../observe/changes/requested-hold';
import { isRollingBackTalos, observeRollout } from '../observe/changes/observe-talos-versions';
import { rollbackOfRelease } from '../observe/changes/observe-rollback';
import { findPlatformReset } from '../observe/changes/platform-reset';
import { isPlatformUpgradeOpen } from '../observe/changes/platform-work';
import { releaseInForce } from '../observe/changes/release-in-force';
import {
  awaitsNewAttempt,
  findReleaseReplacement,
  hasBrokenRelease,
} from '../observe/changes/release-replacement';

/** The condition names these APIs only while nothing else holds the Kubernetes upgrade, such as a closed window. */
function findDroppedApis(snapshot: ClusterSnapshot): string | undefined {
  const { kubernetesVersion } = snapshot.cluster.spec;
  return activeMachines(snapshot)
    .filter(({ kubernetes }) => kubernetes.images?.version === kubernetesVersion)
    .flatMap((machine) => whyDropped(snapshot, machine) ?? [])[0];
}

const PLATFORM_RETRIES =
  'The platform runs this control plane, so its operators will find the cause and retry.';

export function adviseOnPlatformHalt(snapshot: ClusterSnapshot, advice: string): Remedy {
  const { name: cluster } = snapshot.cluster;
  const dropped = findDroppedApis(snapshot);
  if (dropped !== undefined) {
    const consent = `A retry also upgrades Kubernetes although ${dropped}, so the platform cannot retry for you. Update those clients, then run:`;
    return tenantActs(consent, TENANT_COMMANDS.retry(cluster));
  }
  const told = `${PLATFORM_RETRIES} You can also retry it yourself:`;
  const remedy = tellTenant('platform', told, TENANT_COMMANDS.retry(cluster));
  return tellOperators(remedy, `${advice} Then retry:`, OPERATOR_COMMANDS.retry(cluster));
}

export const adviseOnUpgrade = (snapshot: ClusterSnapshot, machine: MachineView, log: string): Remedy =>
  isManaged(snapshot, machine)
    ? adviseOnPlatformHalt(snapshot, `Find the cause in the cluster's timeline and ${log}, and fix it.`)
    : tenantActs('Check the machine, then run:', TENANT_COMMANDS.retry(snapshot.cluster.name));

/**
 * Advises on a Talos release that has failed. A retry is refused for a withdrawn release, and halts again while a member
 * is broken by it, unless it gives that member a successor.
 */
export function adviseOnRelease(snapshot: ClusterSnapshot, retry: Remedy): Remedy {
  const { isWithdrawn, target, failed } = observeRollout(snapshot);
  const returning = failed.find((m) => isRollingBackTalos(m) || rollbackOfRelease(snapshot, m) !== undefined);
  if (returning !== undefined) {
    const wait = `Quorate is returning ${returning.hostname} to its previous release. To follow that, run:`;
    return tellTenant(retry.actor, wait, TENANT_COMMANDS.explain(snapshot.cluster.name));
  }
  const replacement = findReleaseReplacement(snapshot);
  if (replacement !== undefined) {
    const wait = `Quorate is replacing ${replacement.old.hostname} with a machine that has Talos ${replacement.release}. To follow that, run:`;
    return tellTenant(retry.actor, wait, TENANT_COMMANDS.explain(snapshot.cluster.name));
  }
  const isBroken = activeMachines(snapshot).some((machine) => hasBrokenRelease(snapshot, machine));
  const mayRetry = !isWithdrawn && !(isBroken && !awaitsNewAttempt(snapshot));
  const reset = findPlatformReset(snapshot)?.talosVersion;
  if (reset !== undefined) {
    return adviseOnReset(snapshot, reset, retry);
  }
  const { words, command } = findWayOut(snapshot, target);
  if (mayRetry && isPlatformUpgradeOpen(snapshot) && releaseInForce(snapshot)?.obstacle !== undefined) {
    return mentionReset(retry, target);
  }
  if (mayRetry) {
    return offerWayOut(retry, `${words}, and run ${command}`);
  }
  if (isWithdrawn || retry.actor !== 'platform') {
    return tenantActs(`A retry cannot help, so ${words}, and run:`, command);
  }
  const offer = `A retry cannot help, so the platform's operators must upgrade this control plane to a newer release. You can also ${words}, and run:`;
  const told = `A retry cannot help, so start a fleet upgrade to a Talos release newer than ${target}. To find the cause:`;
  return tellOperators(
    tellTenant('platform', offer, command),
    told,
    OPERATOR_COMMANDS.timeline(snapshot.cluster.name),
  );
}

/** Advice begins with the step of its actor. Where that is the platform, the tenant's steps are only options. */
function offerWayOut(retry: Remedy, way: string): Remedy {
  const { actor, action, command } = retry;
  if (actor !== 'platform') {
    return { ...retry, action: `To give this upgrade up, ${way}. ${action}` };
  }
  const offer = `You can also give this upgrade up: ${way}.`;
  return {
    ...retry,
    action:
      command === undefined
        ? `${action} ${offer}`
        : `${PLATFORM_RETRIES} ${offer} Or retry it yourself: ${command}`,
  };
}

/** After the platform's upgrade, a file that names the earlier release keeps the newer one, so only a command returns. */
function findWayOut(snapshot: ClusterSnapshot, target: string): { words: string; command: TenantCommand } {
  const inForce = releaseInForce(snapshot);
  const back = inForce?.obstacle === undefined ? inForce?.version : undefined;
  if (back !== undefined && isPlatformUpgradeOpen(snapshot)) {
    const command = TENANT_COMMANDS.returnToTalos(snapshot.cluster.name, back);
    return { words: 'return to the release that the machines run', command };
  }
  const choice = back === undefined ? '' : `v${back} or `;
  const words = `set ${choice}a Talos release newer than ${target} in the template`;
  return { words, command: TENANT_COMMANDS.sync() };
}

/** The halt is announced while its failed machine still exists, and often read after the reset. */
function mentionReset(retry: Remedy, target: string): Remedy {
  const fact = `The platform began this upgrade, and sets the template back once no machine has Talos ${target}. Until then, it can be retried.`;
  const { action, operatorAction } = retry;
  return {
    ...retry,
    action: `${fact} ${action}`,
    ...(operatorAction !== undefined && { operatorAction: `${fact} ${operatorAction}` }),
  };
}

/** The halt lasts only until the platform's next run, so the advice is about what follows it. */
function adviseOnReset({ cluster: { name } }: ClusterSnapshot, version: string, { actor }: Remedy): Remedy {
  const fact = `The platform began this upgrade, and sets the template back to Talos ${version}.`;
  return tellOperators(
    tellTenant(actor, `${fact} To follow that, run:`, TENANT_COMMANDS.explain(name)),
    `${fact} Another fleet upgrade tries it again. To find the cause first:`,
    OPERATOR_COMMANDS.timeline(name),
  );
}

/** No sync starts a halted upgrade again, so a corrected template needs a retry too. */
export const adviseOnFailedRelease = (snapshot: ClusterSnapshot, failure: Failure): Remedy =>
  adviseOnRelease(
    snapshot,
    failure.cause === 'tenant' && !isStillOverloaded(snapshot, failure)
      ? tenantActs('Or correct the cause, and then run:', TENANT_COMMANDS.retry(snapshot.cluster.name))
      : adviseOnFailure(snapshot, failure),
  );

const isStillOverloaded = ({ cluster }: ClusterSnapshot, { symptom, generation }: Failure): boolean =>
  symptom === 'Overloaded' && generation === cluster.generation;

export function adviseOnFailure(snapshot: ClusterSnapshot, { symptom, cause }: Failure): Remedy {
  const retry = TENANT_COMMANDS.retry(snapshot.cluster.name);
  if (symptom === 'Overloaded') {
    return remedyForOverload(snapshot);
  }
  return cause === 'tenant'
    ? tenantActs(
        `Correct the template and run ${TENANT_COMMANDS.sync()}, or try the same change again:`,
        retry,
      )
    : adviseOnPlatformHalt(
        snapshot,
        "Find the cause in the cluster's timeline and the kernel logs, and fix it.",
      );
}

/** Whether an operator may retry depends on all of the cluster's halts together. */
export function withoutRefusedRetries(
  snapshot: ClusterSnapshot,
  conditions: readonly ConditionDraft[],
  halts: readonly StuckObject[],
): readonly StuckObject[] {
  const { name, pause, restore } = snapshot.cluster;
  const no = refuseOperatorRetry({ name, pause, restore, hold: upgradeHoldOf(snapshot), halts, conditions });
  const inspect = OPERATOR_COMMANDS.timeline(name);
  return halts.map((halt) =>
    no !== undefined && halt.operatorCommand === OPERATOR_COMMANDS.retry(name)
      ? tellOperators(halt, `An operator cannot retry now: ${no.reason}. To find the cause:`, inspect)
      : halt,
  );
}
