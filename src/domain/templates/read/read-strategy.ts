/** Reads rolling strategies. `type: Unset` lifts the limit only for removals; a `rolling` block applies even without `type`. */
import { DEFAULT_PARALLELISM, type RollingStrategy } from '../../clusters/cluster-spec';
import { openFields, type Fields } from '../../yaml/fields';

const MAX_PARALLELISM = 1000;

export function readStrategy(parent: Fields, key: string): RollingStrategy | undefined {
  const spot = parent.get(key);
  const fields = spot && openFields(spot, { keys: ['type', 'rolling'] }, parent.report);
  if (fields === undefined) {
    return undefined;
  }
  const type = fields.text('type') ?? 'Rolling';
  if (type !== 'Rolling' && type !== 'Unset') {
    fields.refuse(
      'type',
      'STRATEGY_TYPE',
      `Unknown strategy "${type.slice(0, 40)}".`,
      'Use Rolling or Unset.',
    );
  }
  const rollingSpot = fields.get('rolling');
  const rolling = rollingSpot && openFields(rollingSpot, { keys: ['maxParallelism'] }, parent.report);
  const maxParallelism = (rolling && readParallelism(rolling)) ?? DEFAULT_PARALLELISM;
  if (type === 'Unset' && key === 'deleteStrategy') {
    return { maxParallelism: MAX_PARALLELISM, isUnset: true };
  }
  if (type === 'Unset') {
    const reason = 'Unset does not lift the limit: machines change one at a time, and rolling is ignored.';
    fields.warn(
      'type',
      'STRATEGY_UNSET',
      reason,
      'Use type: Rolling with rolling.maxParallelism, or remove the strategy.',
    );
  }
  return type === 'Rolling' ? { maxParallelism } : undefined;
}

/** A `maxParallelism` of 0 would silently block every change. */
function readParallelism(rolling: Fields): number | undefined {
  const text = rolling.text('maxParallelism');
  if (text === undefined) {
    return undefined;
  }
  const value = /^\d{1,6}$/.test(text) ? Number(text) : 0;
  if (value < 1 || value > MAX_PARALLELISM) {
    const reason = `maxParallelism must be 1 to ${MAX_PARALLELISM}, not "${text.slice(0, 40)}".`;
    rolling.refuse(
      'maxParallelism',
      'PARALLELISM',
      reason,
      'Use a value in that range. To block changes, lock the machines.',
    );
    return undefined;
  }
  return value;
}
