/** Reads and writes the size of a worker pool in the template's text. */
import { countOf, type Count } from '../../ui/forms/count';
import type { PoolSize } from '../clusters/machines/pool-size';
import { hasField, readField, writeField, writeValue, type Place } from './template-text';

const inClass = (index: number, ...path: string[]): Place => ({
  kind: 'Workers',
  index,
  path: ['machineClass', ...path],
});

/** Undefined if the pool lists its machines, or takes all of its class. */
export function readPoolSize(text: string, index: number): PoolSize | undefined {
  const count = (...path: string[]): Count => countOf(readField(text, inClass(index, ...path)) ?? '');
  if (hasField(text, inClass(index, 'autoscale'))) {
    const min = count('autoscale', 'min');
    return { isAutoscaled: true, size: min, min, max: count('autoscale', 'max') };
  }
  const size = count('size');
  return hasField(text, inClass(index)) && !Number.isNaN(size)
    ? { isAutoscaled: false, size, min: size, max: Math.max(Number(size), 5) }
    : undefined;
}

/** A pool has either a size or a range, so writing one removes the other. */
export function writePoolSize(
  text: string,
  index: number,
  { isAutoscaled, size, min, max }: PoolSize,
): string {
  const fixed = inClass(index, 'size');
  const range = inClass(index, 'autoscale');
  return isAutoscaled
    ? writeValue(writeValue(text, range, { min, max }), fixed, undefined)
    : writeField(hasField(text, range) ? writeValue(text, range, undefined) : text, fixed, size);
}
