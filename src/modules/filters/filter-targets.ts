import { Injectable } from '@nestjs/common';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { isAuditAction, isAuditObject } from '../../domain/audit/audit-actions';
import { isWaitReason } from '../../domain/planner/status/causes/wait-reasons';
import type { RunningVersions } from '../../domain/versions/running-versions';
import { namesKnownMinors, parseVersionFilter } from '../../domain/versions/version-filter';
import type { FilterTarget } from '../../platform/http/filters';
import { isUuid } from '../../platform/http/names';
import { FilterTargetRepository } from './filter-target.repository';

interface TargetRule {
  /** Completes "must be". */
  readonly expected: string;
  readonly exists: (value: string, tenantId: string) => boolean | Promise<boolean>;
}

const versionRule = (part: keyof RunningVersions, name: string): TargetRule => ({
  expected: `of a ${name} minor version that Quorate supports`,
  exists: (value) => namesKnownMinors(part, parseVersionFilter(value) ?? []),
});

/** What each filter's value must be. */
@Injectable()
export class FilterTargets {
  readonly rules: Readonly<Record<FilterTarget, TargetRule>>;

  constructor(work: TenantUnitOfWork, repository: FilterTargetRepository) {
    const inTenant =
      (has: (tx: TenantTx, name: string) => Promise<boolean>): TargetRule['exists'] =>
      (name, tenantId) =>
        work.run(tenantId, (tx) => has(tx, name));
    this.rules = {
      cluster: {
        expected: 'the name of a cluster, as quorate cluster list shows it',
        exists: inTenant((tx, name) => repository.hasCluster(tx, name)),
      },
      'backup-cluster': {
        expected: 'the name of a cluster, or of a deleted one that has backups',
        exists: inTenant(
          async (tx, name) => (await repository.hasCluster(tx, name)) || repository.hasBackupsOf(tx, name),
        ),
      },
      provider: {
        expected: 'the name of a provider, as quorate provider list shows it',
        exists: inTenant((tx, name) => repository.hasProvider(tx, name)),
      },
      tenant: {
        expected: 'the name of a tenant, as quorate tenant list shows it',
        exists: (name) => repository.hasTenant(name),
      },
      'fleet-cluster': {
        expected: 'the name of a cluster, without its tenant',
        exists: (name) => repository.hasClusterInFleet(name),
      },
      'platform-provider': {
        expected: 'the name of a provider of the platform, and not an alias',
        exists: (name) => repository.hasPlatformProvider(name),
      },
      'failure-domain': {
        expected: 'a host or zone that has a machine, is closed, or that a provider reports',
        exists: (name) => repository.hasFailureDomain(name),
      },
      'wait-reason': { expected: 'a reason as quorate fleet status shows it', exists: isWaitReason },
      'audit-actor': {
        expected: 'the name of a token, or an actor of some entry, as in user:corp:alice@example.com',
        exists: inTenant((tx, name) => repository.hasActor(tx, name)),
      },
      'audit-action': { expected: 'an action, such as cluster.delete', exists: isAuditAction },
      'audit-object': { expected: 'a kind and a name, such as cluster/shop', exists: isAuditObject },
      'support-session': { expected: 'the ID of a support session', exists: isUuid },
      'talos-version': versionRule('talos', 'Talos'),
      'kubernetes-version': versionRule('kubernetes', 'Kubernetes'),
    };
  }
}
