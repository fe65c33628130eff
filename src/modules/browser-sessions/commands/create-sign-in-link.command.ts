import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

export interface SignInLink {
  readonly code: string;
  readonly expiresAt: Date;
}

export class CreateSignInLink extends Command<SignInLink> {
  constructor(
    readonly invocation: Invocation,
    readonly tokenId: string,
  ) {
    super();
  }
}
