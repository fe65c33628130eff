import { Readable } from 'node:stream';
import { Controller, Req, Res } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { actorsNamed } from '../../domain/access/staff-actor';
import { DomainError } from '../../domain/shared/errors';
import { onResponseClosed } from '../../platform/http/client-gone';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import type { AuditReader } from './audit-trail';
import { ListAudit } from './audit.query';
import {
  checkpointOf,
  cursorOf,
  exportAudit,
  listAudit,
  presentAudit,
  presentVerdict,
  verifyAudit,
} from './audit.schemas';
import { ExportAudit, type AuditExport } from './export-audit.command';
import { auditDetailForOperators } from '../../domain/operator-view/audit-entries';
import { RedactedChain } from './redacted-chain';
import { VerifyAudit } from './verify-audit.query';

@Controller()
export class AuditController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listAudit)
  async list(@Checked() call: Call<typeof listAudit>): Promise<ResponseOf<typeof listAudit>> {
    const { from, to, actor, action, object, outcome, only, session } = call.query;
    const exact = { action, object, outcome, only, session };
    const paging = this.pages.open(
      [call.tenant.id, 'audit', from, to, actor, ...Object.values(exact)],
      call.query,
    );
    const reader = readerOf(call);
    // The platform's log has copies of what its staff did in other tenants.
    const actors = actor === undefined ? undefined : actorsNamed(actor, reader === 'platform');
    const filter = { from: timeFrom(from), to: timeFrom(to), actors, ...exact };
    const query = new ListAudit(call.tenant.id, filter, paging.request, reader);
    const page = await this.queries.execute(query);
    return paging.answer({ ...page, items: page.items.map(presentAudit) }, (entry) =>
      reader === 'operator'
        ? { ...entry, detail: auditDetailForOperators(entry.actor, entry.detail) }
        : entry,
    );
  }

  /** Streams the audit log, which may not fit in memory. */
  @Route(exportAudit)
  async export(
    @Checked() call: Call<typeof exportAudit>,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    void reply.header('content-type', exportAudit.contentType);
    if (request.method === 'HEAD') {
      // A HEAD request exports and audits nothing.
      await reply.send();
      return;
    }
    const made = await this.commands.execute(new ExportAudit(invocationOf(call)));
    const redacted = readerOf(call) === 'operator' ? new RedactedChain() : undefined;
    await reply.send(Readable.from(linesOf(call.tenant.id, made, redacted), { objectMode: false }));
  }

  @Route(verifyAudit)
  async verify(
    @Checked() call: Call<typeof verifyAudit>,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ResponseOf<typeof verifyAudit>> {
    const { seq, hash, maxRows, pageToken } = call.query;
    const anchor = seq === undefined || hash === undefined ? undefined : { seq, hash };
    const gone = new AbortController();
    onResponseClosed(reply, () =>
      gone.abort(new DomainError('invalid', 'REQUEST_MALFORMED', 'the client has disconnected')),
    );
    // Nothing is sent before the verdict. Node closes a silent connection unless its response has this listener.
    reply.raw.on('timeout', () => undefined);
    const scope = [call.tenant.id, 'audit:verify', seq, hash];
    const after = this.pages.read(scope, pageToken);
    const range = { from: after && checkpointOf(after), maxRows };
    const verdict = await this.queries.execute(new VerifyAudit(call.tenant.id, anchor, range, gone.signal));
    return presentVerdict(verdict, this.pages.write(scope, verdict.next && cursorOf(verdict.next)));
  }
}

const timeFrom = (text: string | undefined): Date | undefined =>
  text === undefined ? undefined : new Date(text);

function readerOf({ principal, tenant }: Pick<Call<typeof listAudit>, 'principal' | 'tenant'>): AuditReader {
  if (!principal.isPlatform) {
    return 'tenant';
  }
  return tenant.id === principal.tenantId ? 'platform' : 'operator';
}

async function* linesOf(
  tenantId: string,
  { pages, head }: AuditExport,
  redacted: RedactedChain | undefined,
): AsyncGenerator<string> {
  for await (const rows of pages) {
    yield rows.map((row) => `${JSON.stringify(redacted?.next(row) ?? row)}\n`).join('');
  }
  yield `${JSON.stringify({ end: { tenantId, ...(redacted?.endAt(head) ?? head) } })}\n`;
}
