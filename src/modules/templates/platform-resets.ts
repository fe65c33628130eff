import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { findPlatformReset } from '../../domain/planner/observe/changes/platform-reset';
import { DomainError } from '../../domain/shared/errors';
import type { ClusterRow } from '../clusters/cluster-rows';
import { ClusterInspector } from '../clusters/ports/cluster-inspector';
import { EventRepository } from '../events/event.repository';
import type { SyncPlan } from './sync-plan';

/** Guards and announces the sync with which the platform sets its own upgrade back. */
@Injectable()
export class PlatformResets {
  constructor(
    private readonly inspector: ClusterInspector,
    private readonly events: EventRepository,
  ) {}

  /** Call it under the cluster's lock. A retry, a pause or a freeze changes no generation, so only this notices them. */
  async admit(tx: TenantTx, existing: ClusterRow, { spec, attempts }: SyncPlan): Promise<void> {
    const inspected = await this.inspector.inspect(existing.id);
    const versions = inspected && findPlatformReset(inspected.snapshot);
    const { talosVersion, kubernetesVersion } = spec;
    const due = { kubernetesVersion: existing.spec.kubernetesVersion, ...versions };
    if (attempts.end === undefined || !isDeepStrictEqual(due, { talosVersion, kubernetesVersion })) {
      throw new DomainError('stale', 'SPEC_CHANGED', `cluster ${spec.name} has changed meanwhile`);
    }
    const kubernetes =
      kubernetesVersion === existing.spec.kubernetesVersion ? '' : ` and Kubernetes ${kubernetesVersion}`;
    await this.events.record(tx, existing.id, {
      reason: 'UpgradeTakenBack',
      message: `the platform gave up its upgrade to Talos ${existing.spec.talosVersion}, and the cluster stays on Talos ${talosVersion}${kubernetes}: ${attempts.end.message}`,
    });
  }
}
