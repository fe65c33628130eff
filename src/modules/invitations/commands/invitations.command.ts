import { Command } from '@nestjs/cqrs';
import type { TokenMaker } from '../../../domain/access/admit-token';
import type { InvitationMethod } from '../../../domain/access/invitation';
import type { TokenRole } from '../../../domain/access/roles';
import type { Identified } from '../../identity/sign-in';
import type { Invocation } from '../../tenancy/invocation';
import type { InvitationRow } from '../invitation.repository';

export interface InvitationRequest {
  readonly name: string;
  readonly role: TokenRole;
  readonly method?: InvitationMethod | undefined;
  readonly ttlSeconds: number;
}

/** The link is returned once. Only the hash of its secret is stored. */
export interface CreatedInvitation {
  readonly row: InvitationRow;
  readonly url: string;
}

export class CreateInvitation extends Command<CreatedInvitation> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    /** The caller's own tenant, whose audit log also records the action. */
    readonly home: string,
    readonly request: InvitationRequest,
  ) {
    super();
  }
}

export class RevokeInvitation extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    readonly id: string,
  ) {
    super();
  }
}

export interface AcceptedInvitation {
  readonly tenant: string;
  readonly role: TokenRole;
  readonly token: string;
}

export class AcceptInvitation extends Command<AcceptedInvitation> {
  constructor(
    readonly code: string,
    readonly user: Identified | undefined,
    readonly requestId: string,
  ) {
    super();
  }
}
