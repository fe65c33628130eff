/**
 * A provider that an operator has declared lost. Nobody can confirm that its machines are wiped, so a cluster that is
 * restored or deleted abandons them instead. An abandoned machine may return with its credentials and old data.
 */

export interface SiteLoss {
  /** The ID of the provider that takes over its control planes. */
  readonly providerId: string;
  /** That provider's name. */
  readonly to: string;
  readonly by: string;
  readonly reason: string;
  /** ISO 8601. */
  readonly at: string;
}

/** What a cluster remembers in order to refuse its abandoned machines. */
export interface AbandonedMachines {
  /** Their IDs in the discovery service. */
  readonly nodeIds: readonly string[];
  /** How often it has abandoned machines. An autoscaler's certificate must name this number. */
  readonly times: number;
}

export const withAbandoned = (
  before: AbandonedMachines | undefined,
  nodeIds: readonly string[],
): AbandonedMachines => ({
  nodeIds: [...(before?.nodeIds ?? []), ...nodeIds],
  times: (before?.times ?? 0) + 1,
});
