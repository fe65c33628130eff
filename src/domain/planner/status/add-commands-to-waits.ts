/** Some waits end only when a person acts. This adds the command that they must run to `quorate cluster explain`. */
import type { ConditionDraft } from '../../shared/condition';
import type { StuckObject } from '../model/cluster-plan';
import type { Explain } from '../model/plan';
import { TENANT_COMMANDS } from './advised-commands';
import { haltsInConditions } from './condition-halts';

export function addCommandsToWaits(
  explain: Explain,
  cluster: string,
  stuck: readonly StuckObject[],
  conditions: readonly ConditionDraft[],
): Explain {
  // The advice to run `cluster explain` does not count, because its reader has just run it.
  const advisesCommand = ({ command }: StuckObject): boolean =>
    command?.startsWith('quorate ') === true && command !== TENANT_COMMANDS.explain(cluster);
  const halts = [...stuck.filter(advisesCommand), ...haltsInConditions(cluster, conditions)];
  // A halt replaces the wait that has the same message without the command.
  const otherWaits = explain.waiting.filter(
    (wait) => !halts.some((halt) => halt.name === wait.on && halt.message === wait.message),
  );
  const waitsWithCommands = halts.map(({ name, message, action }) => ({
    on: name,
    message: `${message.replace(/\.$/, '')}. ${action}`,
  }));
  return { ...explain, waiting: withoutRepeats([...otherWaits, ...waitsWithCommands]) };
}

/** Several planners describe the same machine. Of a wait and another that only continues it, the longer one stays. */
function withoutRepeats(waiting: Explain['waiting']): Explain['waiting'] {
  const messages = new Map<string, string[]>();
  for (const { on, message } of waiting) {
    messages.set(on, [...(messages.get(on) ?? []), message]);
  }
  const seen = new Set<string>();
  return waiting.filter(({ on, message }) => {
    const isRepeat =
      seen.has(`${on} ${message}`) || messages.get(on)?.some((other) => other.startsWith(`${message}; `));
    seen.add(`${on} ${message}`);
    return isRepeat !== true;
  });
}
