import type { MachineFacts } from '../../../domain/machine/machine-facts';
import { isGone } from '../../../domain/machine/machine-presence';
import { hasConfig } from '../../../domain/planner/observe/machine-health';
import { historyFrom } from '../clusters/json-columns';

export const CONFIG_MARKS = { configAppliedAt: true, kubernetes: true, facts: true, history: true } as const;

type Marks = Readonly<Record<Exclude<keyof typeof CONFIG_MARKS, 'configAppliedAt'>, unknown>> & {
  readonly configAppliedAt: Date | null;
};

/** Applies the planner's `hasConfig` rule to a database row, for the gateways. */
export const rowHasConfig = ({ configAppliedAt, kubernetes, facts, history }: Marks): boolean =>
  hasConfig({
    ...(configAppliedAt && { configAppliedAt }),
    ...(kubernetes !== null && { configSent: true }),
    facts: facts as MachineFacts,
    history: historyFrom(history),
  });

/** A machine that its provider no longer lists stays routable for as long as it answers. */
export const mayExist = ({
  goneAt,
  history,
}: {
  readonly goneAt: Date | null;
  readonly history: unknown;
}): boolean => !isGone({ history: historyFrom(history), ...(goneAt !== null && { unlisted: true }) });
