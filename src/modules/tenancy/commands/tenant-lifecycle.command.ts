import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../invocation';

export type TenantChange =
  | { readonly verb: 'suspend'; readonly reason: string }
  | { readonly verb: 'resume' | 'delete' };

/** Suspends, resumes or deletes the invocation's tenant. */
export class ChangeTenant extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    /** The platform tenant, whose audit log also records the change. */
    readonly home: string,
    readonly change: TenantChange,
  ) {
    super();
  }
}
