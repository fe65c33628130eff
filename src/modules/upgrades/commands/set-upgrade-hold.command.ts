import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { ClusterRow } from '../../clusters/cluster.repository';

/** Pauses, aborts or resumes a cluster's upgrades and reboots. Idempotent. */
export class SetUpgradeHold extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    /** Whether to pause or abort the upgrade. Undefined resumes a paused upgrade; an aborted one needs a retry instead. */
    readonly input: { readonly kind: 'paused' | 'aborted'; readonly reason: string } | undefined,
  ) {
    super();
  }
}
