import { createHash, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { Controller, Header } from '@nestjs/common';
import { Config } from '../../platform/config/config';
import { Route, type ResponseOf } from '../../platform/http/route';
import { downloadCli, getClientSetup, getRootCa } from './client-setup.schemas';

/** tools/bundle-cli.mjs writes it. */
const CLI_FILE = path.resolve(__dirname, '../../../dist/bundle/quorate');

const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');

@Controller()
export class ClientSetupController {
  /** Read once, so that anonymous requests cost no disk access or hashing. */
  private cli: { readonly text: string; readonly sha256: string } | undefined;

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
  @Header('content-type', downloadCli.contentType)
  async download(): Promise<ResponseOf<typeof downloadCli>> {
    return (await this.readCli()).text;
  }

  @Route(getRootCa)
  @Header('content-type', getRootCa.contentType)
  rootCa(): ResponseOf<typeof getRootCa> {
    const { TLS_ROOT_CERT } = this.config.values;
    return TLS_ROOT_CERT === undefined ? '' : `${TLS_ROOT_CERT}\n`;
  }

  private async readCli(): Promise<{ readonly text: string; readonly sha256: string }> {
    if (this.cli === undefined) {
      const text = await readFile(CLI_FILE, 'utf8');
      this.cli = { text, sha256: sha256(text) };
    }
    return this.cli;
  }
}
