import { Query } from '@nestjs/cqrs';

export interface PublicIssuer {
  readonly url: string;
  /** A JSON Web Key. */
  readonly key: Readonly<Record<string, string>> & { readonly alg: string };
}

export class GetIssuer extends Query<PublicIssuer> {
  constructor(readonly clusterId: string) {
    super();
  }
}
