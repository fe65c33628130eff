import { Injectable } from '@nestjs/common';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import type { TenantRef } from '../../domain/access/principal';
import { actorsNamed } from '../../domain/access/staff-actor';
import { isAuditAction, isAuditObject } from '../../domain/audit/audit-actions';
import { isWaitReason } from '../../domain/planner/status/causes/wait-reasons';
import type { RunningVersions } from '../../domain/versions/running-versions';
import { namesKnownMinors, parseVersionFilter } from '../../domain/versions/version-filter';
import type { FilterTarget } from '../../platform/http/filters';
import { FilterTargetRepository } from './filter-target.repository';

interface TargetRule {
  /** Completes "must be". Absent for a tenant's cluster, which has the same error as in a path. */
  readonly expected?: string;
  readonly exists: (value: string, tenant: TenantRef) => boolean | Promise<boolean>;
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
      (has: (tx: TenantTx, name: string, tenant: TenantRef) => Promise<boolean>): TargetRule['exists'] =>
      (name, tenant) =>
        work.run(tenant.id, (tx) => has(tx, name, tenant));
    // People type the names of these objects. One of another kind needs only its form.
    const named = new Map<string, (tx: TenantTx, name: string) => boolean | Promise<boolean>>([
      ['cluster', (tx, name) => repository.hasCluster(tx, name)],
      ['provider', (tx, name) => repository.hasProvider(tx, name)],
      ['token', (tx, name) => repository.hasToken(tx, name)],
      ['tenant', () => false],
    ]);
    const hasObject = async (tx: TenantTx, object: string): Promise<boolean> => {
      const [kind = '', ...rest] = object.split('/');
      const has = rest.length === 0 ? undefined : named.get(kind);
      const exists = has === undefined ? isAuditObject(object) : await has(tx, rest.join('/'));
      return exists || repository.hasEntry(tx, 'object', [object]);
    };
    this.rules = {
      cluster: { exists: inTenant((tx, name) => repository.hasCluster(tx, name)) },
      'backup-cluster': {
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
        expected:
          'the name of a token, or an actor of some entry, as in user:corp:alice@example.com or platform:operator',
        // Every login has an entry, but a token may have none.
        exists: inTenant(
          async (tx, name, tenant) =>
            (await repository.hasToken(tx, name.replace(/^token:/, ''))) ||
            repository.hasEntry(tx, 'actor', actorsNamed(name, tenant.name === 'platform')),
        ),
      },
      'audit-action': { expected: 'an action, such as cluster.delete', exists: isAuditAction },
      'audit-object': {
        expected:
          "the kind and name of something that exists or has an entry, such as cluster/shop, or tenant/acme/cluster/shop in the platform's log",
        exists: inTenant(hasObject),
      },
      'support-session': {
        expected: 'the ID of a support session',
        exists: inTenant((tx, id) => repository.hasEntry(tx, 'object', [`support-session/${id}`])),
      },
      'talos-version': versionRule('talos', 'Talos'),
      'kubernetes-version': versionRule('kubernetes', 'Kubernetes'),
    };
  }
}
