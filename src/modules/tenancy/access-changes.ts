import { Injectable } from '@nestjs/common';
import { lockAccess } from '../../database/access-lock';
import { AuditLog } from '../../database/audit-log';
import { markDeletedClusters, type DeletedClusters } from '../../database/deleted-clusters';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import type { AccessEntry } from '../../domain/access/access-entry';
import { actorsOf, indexCreations, isCreatedBy, revokeCommand } from '../../domain/access/created-by';
import { refuseLockout } from '../../domain/access/plan-revocation';
import { asStaff } from '../../domain/access/staff-actor';
import type { Invocation } from '../../platform/http/invocation';
import { AccessEntryRepository } from './access-entry.repository';
import { InviterRepository, type EndedInvitation } from './inviter.repository';
import { TenantRepository } from '../access/tenant.repository';
import { TokenRepository } from './token.repository';

export type MarkedEntry = AccessEntry & DeletedClusters;

/** What one removed actor has created, and what still works. */
export interface Leftovers {
  readonly owner: string;
  readonly items: readonly MarkedEntry[];
  readonly command: string;
}

export interface Removal {
  readonly endedInvitations: readonly EndedInvitation[];
  readonly created: readonly Leftovers[];
}

interface Change<T> {
  readonly result: T;
  /** The actors whose invitations end even if they could still log in as admins. */
  readonly removed?: readonly string[];
}

/** Runs every command that takes access away, under `lockAccess`, and ends the invitations of those who lose it. */
@Injectable()
export class AccessChanges {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly inviters: InviterRepository,
    private readonly entries: AccessEntryRepository,
    private readonly tenants: TenantRepository,
    private readonly tokens: TokenRepository,
    private readonly audit: AuditLog,
  ) {}

  /** Runs a change that may demote somebody, or end a secret. */
  async run<T>(invocation: Invocation, change: (tx: TenantTx) => Promise<T>): Promise<T> {
    return (await this.apply(invocation, async (tx) => ({ result: await change(tx) }))).result;
  }

  /**
   * Runs a removal, which returns the actors that it removes. The tokens that they created stay, and are listed.
   * With `keepsAdmin`, it throws LAST_ADMIN instead of ending the last one.
   */
  async remove(
    invocation: Invocation,
    keepsAdmin: boolean,
    removal: (tx: TenantTx) => Promise<readonly string[]>,
  ): Promise<Removal> {
    const { result, endedInvitations } = await this.apply(invocation, async (tx) => {
      const before = keepsAdmin ? await this.entries.all(tx) : undefined;
      const removed = await removal(tx);
      if (before !== undefined) {
        refuseLockout(before, await this.entries.all(tx), new Date());
      }
      return { result: removed, removed };
    });
    const created = await this.work.run(invocation.tenantId, (tx) => this.leftoversOf(tx, result));
    return { endedInvitations, created };
  }

  /** What `run` and `remove` share, for a command that has a result and removes actors. */
  async apply<T>(
    invocation: Invocation,
    change: (tx: TenantTx) => Promise<Change<T>>,
  ): Promise<{ result: T; endedInvitations: readonly EndedInvitation[] }> {
    const { isPlatform, removed, ...applied } = await this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      const { result, removed: actors = [] } = await change(tx);
      const endedInvitations = await this.endInvitations(tx, invocation, actors);
      const { kind } = await this.tenants.own(tx);
      return { result, endedInvitations, removed: actors, isPlatform: kind === 'platform' };
    });
    // An operator's first-admin invitations are in other tenants.
    for (const { tenantId, actor } of isPlatform ? await this.inviters.formerOperators(removed) : []) {
      const visit = { ...invocation, actor: asStaff(invocation.actor) };
      const ended = await this.work.run(tenantId, (tx) => this.endInvitations(tx, visit, [actor]));
      applied.endedInvitations.push(...ended);
    }
    return applied;
  }

  private async endInvitations(
    tx: TenantTx,
    invocation: Invocation,
    removed: readonly string[],
  ): Promise<EndedInvitation[]> {
    const ended = await this.inviters.revokeOrphans(tx, removed);
    for (const { id, createdBy } of ended) {
      await this.audit.allowed(tx, invocation, 'invitation.revoke', `invitation/${id}`, { createdBy });
    }
    return ended;
  }

  private async leftoversOf(tx: TenantTx, owners: readonly string[]): Promise<Leftovers[]> {
    const creations = indexCreations(await this.tokens.origins(tx));
    const all = await this.entries.all(tx);
    const entries = await markDeletedClusters(
      tx,
      all.filter(({ kind }) => kind !== 'login'),
    );
    const creators = new Set(entries.map(({ createdBy }) => createdBy));
    return owners.flatMap((owner) => {
      const actors = actorsOf(owner, creations);
      // A large group has thousands of members who have created nothing.
      if (actors.size === 1 && !creators.has(owner)) {
        return [];
      }
      const items = entries.filter((entry) => isCreatedBy(actors, entry));
      const [first] = items;
      return first === undefined ? [] : [{ owner, items, command: revokeCommand(owner, first.tenant) }];
    });
  }
}
