/** How much of a worker's /var is free. It has only three levels, so that the stored facts seldom change. */
export type DiskSpace = 'full' | 'tight' | 'enough';

/** With less than this free, a kubelet with the default thresholds evicts pods. */
export const FULL_BELOW_PERCENT = 15;
/** This is below the 20% that the kubelet frees by deleting unused images. */
const ENOUGH_FROM_PERCENT = 18;

export function diskSpaceOf(freePercent: number): DiskSpace {
  if (freePercent < FULL_BELOW_PERCENT) {
    return 'full';
  }
  return freePercent < ENOUGH_FROM_PERCENT ? 'tight' : 'enough';
}

/** A disk counts as full until it is seen with enough space, so that one which hovers at the limit notifies once. */
export const isDiskFull = (wasFull: boolean, space: DiskSpace | undefined): boolean =>
  wasFull ? space !== 'enough' : space === 'full';
