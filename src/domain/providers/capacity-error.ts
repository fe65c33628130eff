/** Whether a provider failed a request for lack of capacity, or of its own quota. */
export const isCapacityError = (code: string | undefined): boolean =>
  code === 'CAPACITY_DEPLETED' || code === 'QUOTA_EXCEEDED';
