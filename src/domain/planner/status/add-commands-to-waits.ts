/** Some waits end only when a person acts. This adds the command that they must run to `quorate cluster explain`. */
import type { ConditionDraft } from '../../shared/condition';
import type { ConditionReason } from '../../shared/condition-names';
import type { StuckObject } from '../model/cluster-plan';
import type { Explain } from '../model/plan';

/** An object that waits for a person, with the reason and what the person should do. */
type Halt = Pick<StuckObject, 'name' | 'message' | 'action'>;

export function addCommandsToWaits(
  explain: Explain,
  cluster: string,
  stuck: readonly StuckObject[],
  conditions: readonly ConditionDraft[],
): Explain {
  const halts = [...stuck.filter(advisesCommand), ...haltsInConditions(cluster, conditions)];
  // A halt replaces the wait that has the same message without the command.
  const otherWaits = explain.waiting.filter(
    (wait) => !halts.some((halt) => halt.name === wait.on && halt.message === wait.message),
  );
  const waitsWithCommands = halts.map(({ name, message, action }) => ({
    on: name,
    message: `${message.replace(/\.$/, '')}. ${action}`,
  }));
  return { ...explain, waiting: [...otherWaits, ...waitsWithCommands] };
}

/** The advice to run `cluster explain` does not count, because its reader has just run it. */
function advisesCommand({ action }: StuckObject): boolean {
  return /\bquorate (?!cluster explain)/.test(action);
}

/** Lists the halts that have no stuck object, and show only as the reason of a condition. */
function haltsInConditions(cluster: string, conditions: readonly ConditionDraft[]): Halt[] {
  const actionByReason: Partial<Record<ConditionReason, string>> = {
    Aborted: `To continue the upgrade, run: quorate cluster rollout retry ${cluster}`,
    DroppedApisInUse: `Update those clients, or upgrade anyway: quorate cluster rollout retry ${cluster}`,
    Locked: `Remove the lock from the template, or run: quorate cluster machine unlock ${cluster} MACHINE`,
    ManifestRefused: 'Fix the manifest, then run: quorate template sync',
    VersionAhead: 'Set that version in the template, then run: quorate template sync',
  };
  return Object.entries(actionByReason).flatMap(([reason, action]) => {
    const condition = conditions.find((one) => one.reason === reason);
    return condition === undefined ? [] : [{ name: cluster, message: condition.message, action }];
  });
}
