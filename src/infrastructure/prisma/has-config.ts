import type { MachineFacts } from '../../domain/machine/machine-facts';
import { isGone } from '../../domain/machine/machine-presence';
import { hasConfig } from '../../domain/planner/machine-health';
import { historyFrom } from './stored-marks';

/** The columns that tell. */
export const CONFIG_MARKS = { configAppliedAt: true, kubernetes: true, facts: true, history: true } as const;

type Marks = Readonly<Record<Exclude<keyof typeof CONFIG_MARKS, 'configAppliedAt'>, unknown>> & {
  readonly configAppliedAt: Date | null;
};

/** For the doors to the machines: by the same rule as for whoever plans their end. */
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
