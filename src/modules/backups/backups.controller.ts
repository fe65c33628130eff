import { Readable } from 'node:stream';
import { Controller, Req, Res } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Config } from '../../platform/config/config';
import { PageTokens } from '../../platform/http/paging';
import { parsePart } from '../../platform/http/parse-part';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import {
  createBackupDownload,
  fileNameOf,
  followBackupDownload,
  listBackups,
  presentBackup,
  presentDownload,
  presentSummary,
  summarizeBackups,
} from './backups.schemas';
import { CreateBackupDownload } from './create-backup-download.command';
import { OpenResponses } from '../access/open-responses';
import { FollowBackupDownload } from './follow-backup-download.command';
import { ListBackups, SummarizeBackups } from './list-backups.query';

@Controller()
export class BackupsController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
    private readonly config: Config,
    private readonly responses: OpenResponses,
  ) {}

  @Route(listBackups)
  async list(@Checked() call: Call<typeof listBackups>): Promise<ResponseOf<typeof listBackups>> {
    const paging = this.pages.open([call.tenant.id, 'backups', call.query.cluster], call.query);
    const query = new ListBackups(call.tenant.id, call.query.cluster, paging.request);
    const page = await this.queries.execute(query);
    return paging.answer(page, presentBackup);
  }

  @Route(summarizeBackups)
  async summarize(
    @Checked() call: Call<typeof summarizeBackups>,
  ): Promise<ResponseOf<typeof summarizeBackups>> {
    return presentSummary(
      await this.queries.execute(new SummarizeBackups(call.tenant.id, call.query.cluster)),
    );
  }

  @Route(createBackupDownload)
  async download(
    @Checked() call: Call<typeof createBackupDownload>,
  ): Promise<ResponseOf<typeof createBackupDownload>> {
    const command = new CreateBackupDownload(invocationOf(call), call.principal, call.params.backup);
    return presentDownload(await this.commands.execute(command), this.config.values.PUBLIC_URL);
  }

  /** Streams the backup. If it is damaged, the connection closes before the last bytes. */
  @Route(followBackupDownload)
  async follow(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    if (request.method === 'HEAD') {
      // Link previews must not consume the link or reveal anything.
      await reply.header('content-type', followBackupDownload.contentType).send();
      return;
    }
    const { code } = parsePart('params', followBackupDownload.params, request.params) as { code: string };
    const { backup, content, creator } = await this.commands.execute(
      new FollowBackupDownload(code, request.id),
    );
    this.responses.track(reply.raw, creator);
    await reply
      .header('content-type', followBackupDownload.contentType)
      .header('content-length', String(backup.snapshotBytes))
      .header('content-disposition', `attachment; filename="${fileNameOf(backup)}"`)
      .send(Readable.from(content, { objectMode: false }));
  }
}
