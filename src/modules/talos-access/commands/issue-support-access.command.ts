import { Command } from '@nestjs/cqrs';
import type { Principal } from '../../../domain/access/principal';
import type { ProxyAccess } from '../proxy-configs';

export type SupportAccess = ProxyAccess & { readonly expiresAt: Date };

export class IssueSupportAccess extends Command<SupportAccess> {
  constructor(
    readonly principal: Principal,
    readonly cluster: string,
    readonly api: 'talos' | 'kubernetes',
  ) {
    super();
  }
}
