import { Controller } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { Config } from '../../platform/config/config';
import { timeOf } from '../../platform/http/names';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { presentDownload } from '../backups/backups.schemas';
import { invocationOf } from '../../platform/http/invocation-of';
import { ExportBackup } from './export-backup.command';
import { exportBackup, prepareExport } from './exports.schemas';
import { PrepareExport } from './prepare-export.command';

@Controller()
export class ExportsController {
  constructor(
    private readonly commands: CommandBus,
    private readonly config: Config,
  ) {}

  @Route(prepareExport)
  async prepare(@Checked() call: Call<typeof prepareExport>): Promise<ResponseOf<typeof prepareExport>> {
    const command = new PrepareExport(invocationOf(call), call.params.cluster);
    return { askedAt: timeOf(await this.commands.execute(command)) };
  }

  @Route(exportBackup)
  async export(@Checked() call: Call<typeof exportBackup>): Promise<ResponseOf<typeof exportBackup>> {
    const command = new ExportBackup(invocationOf(call), call.principal, call.params.backup);
    const { snapshot, ...rest } = await this.commands.execute(command);
    return { snapshot: presentDownload(snapshot, this.config.values.PUBLIC_URL), ...rest };
  }
}
