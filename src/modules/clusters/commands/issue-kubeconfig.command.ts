import { Command } from '@nestjs/cqrs';
import type { Principal } from '../../../domain/access/principal';
import type { Invocation } from '../../tenancy/invocation';
import type { IssuedKubeconfig } from '../ports/kubeconfig-issuer';

export class IssueKubeconfig extends Command<IssuedKubeconfig> {
  constructor(
    readonly invocation: Invocation,
    readonly principal: Principal,
    readonly cluster: string,
    readonly terms: { readonly ttlSeconds: number; readonly breakGlass: boolean },
  ) {
    super();
  }
}
