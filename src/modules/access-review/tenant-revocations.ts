import { Injectable } from '@nestjs/common';
import { AuditLog } from '../../database/audit-log';
import { markDeletedClusters } from '../../database/deleted-clusters';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import type { AccessEntry } from '../../domain/access/access-entry';
import { actorsOf, indexCreations } from '../../domain/access/created-by';
import {
  endsLastAdmin,
  isPendingPlatformEntry,
  planRevocation,
  type RevocationItem,
  type RevocationTerms,
} from '../../domain/access/plan-revocation';
import { remainingAccess, type Remaining } from '../../domain/access/remaining-access';
import type { Person } from '../../domain/access/resolve-person';
import { isStaff } from '../../domain/access/staff-actor';
import { DomainError } from '../../domain/shared/errors';
import type { Invocation } from '../../platform/http/invocation';
import { AccessChanges, type MarkedEntry } from '../tenancy/access-changes';
import { AccessEntryRepository } from '../tenancy/access-entry.repository';
import { TenantRepository } from '../access/tenant.repository';
import { TokenRepository } from '../tenancy/token.repository';
import { RevocationRepository } from './revocation.repository';

export interface TenantRevocation {
  readonly tenant: string;
  readonly items: readonly RevocationItem<MarkedEntry>[];
  readonly remaining: readonly Remaining[];
  readonly endsLastAdmin: boolean;
  readonly endsCaller: boolean;
  /** The platform revokes an admin of another tenant. */
  readonly delaysRecovery: boolean;
  /** The person's actors, apart from the tokens that stay. An expired token is among them. */
  readonly removed: readonly string[];
}

export const endingOf = ({ items }: Pick<TenantRevocation, 'items'>): AccessEntry[] =>
  items.filter(({ action }) => action === 'end').map(({ entry }) => entry);

export function auditedRevocation({ key, address }: Person, plan: TenantRevocation): Record<string, unknown> {
  const named = (wanted: RevocationItem['action']): string[] =>
    plan.items.filter(({ action }) => action === wanted).map(({ entry }) => `${entry.kind}/${entry.id}`);
  return { person: key, address, ended: named('end'), kept: named('keep'), unseen: named('unseen') };
}

/** Previews and revokes a person's access to one tenant. */
@Injectable()
export class TenantRevocations {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly changes: AccessChanges,
    private readonly entries: AccessEntryRepository,
    private readonly revocations: RevocationRepository,
    private readonly tenants: TenantRepository,
    private readonly tokens: TokenRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  preview(invocation: Invocation, person: Person, terms: RevocationTerms): Promise<TenantRevocation> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const plan = await this.plan(tx, invocation, person, terms);
      if (isStaff(invocation.actor)) {
        await this.audit.allowed(tx, invocation, 'access.list', 'access', { person: person.key });
      }
      return plan;
    });
  }

  /** Throws LAST_ADMIN in the platform's tenant, which no recovery token can enter. */
  async revoke(invocation: Invocation, person: Person, terms: RevocationTerms): Promise<TenantRevocation> {
    const { result } = await this.changes.apply(invocation, async (tx) => {
      // Accepting an invitation takes only this lock, and may give the tenant an admin.
      const { kind } = await this.tenants.lock(tx);
      const plan = await this.plan(tx, invocation, person, terms);
      if (plan.endsLastAdmin && kind === 'platform') {
        throw new DomainError('refused', 'LAST_ADMIN', 'this would end the last platform admin', {
          help: 'First give the role to another member or API token, or spare one with --keep. To end a leak, run quorate token rotate NAME.',
        });
      }
      const ending = endingOf(plan);
      const now = new Date();
      if (plan.delaysRecovery) {
        await this.revocations.noteAdminRevoked(tx, now);
      }
      const ended = await this.revocations.end(tx, ending, now);
      await this.outbox.appendAll(
        tx,
        ended.map((objectId) => ({ kind: 'Token', objectId, change: 'updated' })),
      );
      if (ending.length > 0 || isStaff(invocation.actor)) {
        await this.audit.allowed(tx, invocation, 'access.revoke', 'access', auditedRevocation(person, plan));
      }
      return { result: plan, removed: plan.removed };
    });
    return result;
  }

  private async plan(
    tx: TenantTx,
    { actor }: Invocation,
    person: Person,
    terms: RevocationTerms,
  ): Promise<TenantRevocation> {
    const now = new Date();
    const tenant = await this.tenants.own(tx);
    const spellings = person.mentions.map(({ key }) => key);
    const creations = indexCreations(await this.tokens.origins(tx));
    const actors = new Set([...spellings, ...actorsOf(person.key, creations)]);
    const entries = await markDeletedClusters(tx, await this.entries.all(tx));
    const tenantTokens = tenant.kind === 'platform' ? await this.revocations.tenantTokens(actors) : [];
    const traces = { ...(await this.revocations.traces(tx, person.key, actors)), tenantTokens };
    const theirs = planRevocation({ person, actors }, entries, terms);
    // A member of an admin group may have no login at the moment.
    const isAdmin =
      endingOf({ items: theirs }).some(({ role }) => role === 'admin') ||
      entries.some(
        ({ kind, name, role }) => kind === 'group' && role === 'admin' && traces.groups.includes(name),
      );
    const delaysRecovery = isStaff(actor) && isAdmin && (await this.tokens.hasAdmin(tx));
    const voided = delaysRecovery ? entries.filter((entry) => isPendingPlatformEntry(entry, now)) : [];
    const items = [
      ...theirs.filter(({ entry }) => !voided.includes(entry)),
      ...voided.map((entry) => ({ entry, action: 'end' as const, isKeepable: false })),
    ];
    const ending = new Set(endingOf({ items }));
    const staying = entries.filter((entry) => !ending.has(entry));
    const stayingHolders = new Set(staying.map(({ holder }) => holder));
    return {
      tenant: tenant.name,
      items,
      remaining: remainingAccess(actors, staying, traces),
      endsLastAdmin: endsLastAdmin(entries, ending, now),
      endsCaller: [...ending].some(({ holder }) => holder === actor),
      delaysRecovery,
      removed: [...actors].filter((one) => !stayingHolders.has(one)),
    };
  }
}
