import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { invocationOf } from '../../platform/http/invocation-of';
import { PageTokens } from '../../platform/http/paging';
import type { RequestContext } from '../../platform/http/request-context';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { presentAccessEntry } from '../tenancy/access-entry.schemas';
import {
  listAccess,
  listAllAccess,
  presentRevocation,
  revokeAccess,
  revokeAllAccess,
} from './access-review.schemas';
import { ListAccess } from './list-access.query';
import type { Reviewer } from './reviewer';
import { RevokeAccess } from './revoke-access.command';

type Listed = Promise<ResponseOf<typeof listAccess>>;
type Revoked = Promise<ResponseOf<typeof revokeAccess>>;

const reviewerOf = (call: RequestContext, tenantId: string | undefined): Reviewer => ({
  home: invocationOf({ ...call, tenant: { id: call.principal.tenantId } }),
  tenantId,
});

@Controller()
export class AccessReviewController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listAccess)
  list(@Checked() call: Call<typeof listAccess>): Listed {
    return this.listFor(reviewerOf(call, call.tenant.id), call.query);
  }

  @Route(listAllAccess)
  listAll(@Checked() call: Call<typeof listAllAccess>): Listed {
    return this.listFor(reviewerOf(call, undefined), call.query);
  }

  @Route(revokeAccess)
  revoke(@Checked() call: Call<typeof revokeAccess>): Revoked {
    return this.revokeFor(reviewerOf(call, call.tenant.id), call);
  }

  @Route(revokeAllAccess)
  revokeAll(@Checked() call: Call<typeof revokeAllAccess>): Revoked {
    return this.revokeFor(reviewerOf(call, undefined), call);
  }

  private async listFor(reviewer: Reviewer, query: Call<typeof listAccess>['query']): Listed {
    const paging = this.pages.open([reviewer.tenantId ?? 'all-tenants', 'access'], query);
    const page = await this.queries.execute(new ListAccess(reviewer, paging.request));
    return paging.answer(page, presentAccessEntry);
  }

  private async revokeFor(
    reviewer: Reviewer,
    { body, query }: Pick<Call<typeof revokeAccess>, 'body' | 'query'>,
  ): Revoked {
    const request = { ...body, dryRun: query.dryRun === 'true' };
    return presentRevocation(await this.commands.execute(new RevokeAccess(reviewer, request)));
  }
}
