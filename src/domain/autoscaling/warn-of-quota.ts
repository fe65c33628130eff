import type { ClusterSpec } from '../clusters/cluster-spec';
import { setPath } from '../clusters/set-path';
import type { Violation } from '../shared/errors';

interface MachineLimits {
  /** The tenant's quota of machines. */
  readonly machines: number;
  /** Its quota of each class that the platform offers. */
  readonly classes: ReadonlyMap<string, number>;
}

/** Warns of autoscaled pools that can never reach their maximum. */
export const warnOfQuota = ({ workers }: ClusterSpec, { machines, classes }: MachineLimits): Violation[] =>
  workers.flatMap((set) => {
    const { source } = set;
    if (source.kind !== 'class' || source.autoscale === undefined) {
      return [];
    }
    const limit = Math.min(machines, classes.get(source.className) ?? machines);
    const of = limit < machines ? ` of class ${source.className}` : '';
    const warning = {
      path: `${setPath(set)}.machineClass.autoscale.max`,
      code: 'AUTOSCALE_ABOVE_QUOTA',
      reason: `The pool cannot grow to ${source.autoscale.max}, because your quota is ${limit} machines${of}.`,
      remedy: 'Lower the maximum, or ask the platform operator for a larger quota.',
    };
    return source.autoscale.max > limit ? [warning] : [];
  });
