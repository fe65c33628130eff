import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { hashToken } from '../../../access/api-token';
import { BootstrapInstallation } from './bootstrap-installation.command';
import { InstallationRepository } from './installation.repository';

export const PLATFORM_TENANT = 'platform';
export const DEMO_TENANT = 'demo';

@CommandHandler(BootstrapInstallation)
export class BootstrapInstallationHandler implements ICommandHandler<BootstrapInstallation> {
  constructor(private readonly store: InstallationRepository) {}

  async execute({ seed }: BootstrapInstallation): Promise<readonly string[]> {
    const platform = await this.store.ensureTenant({
      name: PLATFORM_TENANT,
      displayName: 'Platform',
      kind: 'platform',
    });
    const demo = await this.store.ensureTenant({ name: DEMO_TENANT, displayName: 'Demo', kind: 'tenant' });
    const hidden = await this.store.ensureProvider(platform, {
      name: 'embedded',
      alias: 'default',
      hidden: true,
    });
    const own = await this.store.ensureProvider(demo, { name: 'simulated', alias: null, hidden: false });
    const active = {
      OPERATOR_TOKEN: await this.store.ensureToken(platform, {
        name: 'operator',
        role: 'platform-admin',
        hash: hashToken(seed.operatorToken),
      }),
      DEMO_TOKEN: await this.store.ensureToken(demo, {
        name: 'admin',
        role: 'admin',
        hash: hashToken(seed.demoToken),
      }),
      HIDDEN_PROVIDER_JOIN_TOKEN: await this.store.ensureJoinToken(
        platform,
        hidden,
        hashToken(seed.hiddenProviderJoinToken),
      ),
      DEMO_PROVIDER_JOIN_TOKEN: await this.store.ensureJoinToken(
        demo,
        own,
        hashToken(seed.demoProviderJoinToken),
      ),
    };
    return Object.entries(active).flatMap(([setting, isActive]) => (isActive ? [] : [setting]));
  }
}
