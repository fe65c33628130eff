import { createHash, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { Controller, Header, Res } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { Config } from '../../platform/config/config';
import { Route, type ResponseOf } from '../../platform/http/route';
import { SharedBody } from '../../platform/http/shared-body';
import { downloadCli, getClientSetup, getRootCa } from './client-setup.schemas';

/** tools/bundle-cli.mjs writes it. */
const CLI_FILE = path.resolve(__dirname, '../../../dist/bundle/quorate');

const sha256 = (content: Buffer): string => createHash('sha256').update(content).digest('hex');

interface Cli {
  readonly body: SharedBody;
  readonly sha256: string;
}

@Controller()
export class ClientSetupController {
  /** Read once, so that anonymous requests cost no disk access or hashing. */
  private cli: Promise<Cli> | undefined;

  constructor(private readonly config: Config) {}

  @Route(getClientSetup)
  async describe(): Promise<ResponseOf<typeof getClientSetup>> {
    const { PUBLIC_URL, TLS_ROOT_CERT } = this.config.values;
    const endpoint = PUBLIC_URL.replace(/\/+$/, '');
    return {
      endpoint,
      cliUrl: `${endpoint}/api/v1/${downloadCli.path}`,
      cliSha256: (await this.readCli()).sha256,
      rootCaFingerprint: TLS_ROOT_CERT === undefined ? null : sha256(new X509Certificate(TLS_ROOT_CERT).raw),
    };
  }

  @Route(downloadCli)
  async download(@Res() reply: FastifyReply): Promise<void> {
    await (await this.readCli()).body.sendTo(reply);
  }

  @Route(getRootCa)
  @Header('content-type', getRootCa.contentType)
  rootCa(): ResponseOf<typeof getRootCa> {
    const { TLS_ROOT_CERT } = this.config.values;
    return TLS_ROOT_CERT === undefined ? '' : `${TLS_ROOT_CERT}\n`;
  }

  private readCli(): Promise<Cli> {
    this.cli ??= readFile(CLI_FILE).then(
      (content) => ({ body: new SharedBody(content, downloadCli.contentType), sha256: sha256(content) }),
      (error: unknown) => {
        this.cli = undefined;
        throw error;
      },
    );
    return this.cli;
  }
}
