import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { hashToken } from '../../access/api-token';
import { BootstrapInstallation, type InstallationSeed } from './bootstrap-installation.command';
import { InstallationRepository } from '../installation.repository';

export const PLATFORM_TENANT = 'platform';
export const DEMO_TENANT = 'demo';

const GIB = 1024 ** 3;
const SMALL = {
  name: 'small',
  shape: { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB },
  defaultQuota: 20,
  sharedNetwork: true,
};

@CommandHandler(BootstrapInstallation)
export class BootstrapInstallationHandler implements ICommandHandler<BootstrapInstallation> {
  constructor(private readonly store: InstallationRepository) {}

  async execute({ seed }: BootstrapInstallation): Promise<readonly string[]> {
    const platform = await this.store.ensureTenant({
      name: PLATFORM_TENANT,
      displayName: 'Platform',
      kind: 'platform',
      ...(seed.profile && { profile: seed.profile }),
    });
    const hidden = await this.store.ensureProvider(platform, {
      name: 'embedded',
      alias: 'default',
      hidden: true,
    });
    const active = {
      OPERATOR_TOKEN: await this.store.ensureToken(platform, {
        name: 'operator',
        role: 'platform-admin',
        hash: hashToken(seed.operatorToken),
      }),
      HIDDEN_PROVIDER_JOIN_TOKEN: await this.store.ensureJoinToken(
        platform,
        hidden,
        hashToken(seed.hiddenProviderJoinToken),
      ),
      ...(await this.seedDemo(seed)),
    };
    await this.seedWorkers(platform, seed);
    return Object.entries(active).flatMap(([setting, isActive]) => (isActive ? [] : [setting]));
  }

  /** Real machines of a local installation share a network, and only the operator may accept that risk. */
  private async seedWorkers(platform: string, { workerProvider }: InstallationSeed): Promise<void> {
    if (workerProvider === undefined) {
      return;
    }
    const provider = await this.store.ensureProvider(platform, {
      name: 'workers',
      alias: null,
      hidden: true,
    });
    if (workerProvider.isSimulated) {
      await this.store.ensureOfferedClass(platform, provider, SMALL);
    }
    await this.store.ensureJoinToken(platform, provider, hashToken(workerProvider.joinToken));
  }

  private async seedDemo({
    demoToken,
    demoProviderJoinToken,
  }: InstallationSeed): Promise<Record<string, boolean>> {
    if (demoToken === undefined || demoProviderJoinToken === undefined) {
      return {};
    }
    const demo = await this.store.ensureTenant({ name: DEMO_TENANT, displayName: 'Demo', kind: 'tenant' });
    const provider = await this.store.ensureProvider(demo, { name: 'simulated', alias: null, hidden: false });
    return {
      DEMO_TOKEN: await this.store.ensureToken(demo, {
        name: 'admin',
        role: 'admin',
        hash: hashToken(demoToken),
      }),
      DEMO_PROVIDER_JOIN_TOKEN: await this.store.ensureJoinToken(
        demo,
        provider,
        hashToken(demoProviderJoinToken),
      ),
    };
  }
}
