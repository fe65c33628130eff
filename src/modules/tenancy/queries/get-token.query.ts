import { Query } from '@nestjs/cqrs';
import type { TokenRow } from '../token.repository';

export class GetToken extends Query<TokenRow> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
  ) {
    super();
  }
}
