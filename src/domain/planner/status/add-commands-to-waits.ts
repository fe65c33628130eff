/** Some waits end only when a person acts. This adds the command that they must run to `quorate cluster explain`. */
import type { ConditionDraft } from '../../shared/condition';
import type { StuckObject } from '../model/cluster-plan';
import type { Explain } from '../model/plan';
import { TENANT_COMMANDS } from './advised-commands';
import { haltsInConditions } from './condition-halts';

type Wait = Explain['waiting'][number];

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
  const groups = groupByCause(explain.waiting);
  const waitsWithCommands = halts.map(({ name: on, message, action }) => {
    const earlier = groups.get(causeOf({ on, message }))?.messages ?? [];
    return { on, message: `${mergeMessages([...earlier, message]).replace(/\.$/, '')}. ${action}` };
  });
  // A halt replaces the waits that have its cause.
  halts.forEach(({ name: on, message }) => groups.delete(causeOf({ on, message })));
  const otherWaits = [...groups.values()].map(({ on, messages }) => ({
    on,
    message: mergeMessages(messages),
  }));
  const distinct = new Map(waitsWithCommands.map((wait) => [`${wait.on} ${wait.message}`, wait]));
  return { ...explain, waiting: [...otherWaits, ...distinct.values()] };
}

/** Several planners describe the same machine. They begin with the same words, and each adds what it knows. */
const causeOf = ({ on, message }: Wait): string => `${on} ${message.split(/[,;] /, 1).join('')}`;

function groupByCause(waits: readonly Wait[]): Map<string, { on: string; messages: string[] }> {
  const groups = new Map<string, { on: string; messages: string[] }>();
  for (const wait of waits) {
    const cause = causeOf(wait);
    groups.set(cause, { on: wait.on, messages: [...(groups.get(cause)?.messages ?? []), wait.message] });
  }
  return groups;
}

/** Adds the clauses that each message has beyond the earlier ones. Of a clause and another that continues it, the longer one stays. */
function mergeMessages(messages: readonly string[]): string {
  const clauses = messages.flatMap((message) => message.split('; '));
  const extended = (clause: string): string => {
    const longer = clauses.find((other) => other.startsWith(`${clause}, `));
    return longer === undefined ? clause : extended(longer);
  };
  const merged: string[] = [];
  for (const message of messages) {
    merged.push(
      ...message
        .split('; ')
        .map(extended)
        .filter((clause) => !merged.includes(clause)),
    );
  }
  return merged.join('; ');
}
