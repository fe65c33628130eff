import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { InstallationProfile } from '../../domain/clusters/installation-profile';
import { GIB } from '../../domain/shared/units';
import { FIRST_PRODUCTION_POLICY } from '../../domain/versions/version-policy';
import { FIRST_PRODUCTION_QUOTA } from '../../domain/quota/check-quota';
import { hashToken } from '../../platform/api-token';
import { InstallationRepository } from './installation.repository';

export const PLATFORM_TENANT = 'platform';
export const DEMO_TENANT = 'demo';

const SMALL = {
  name: 'small',
  shape: { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB },
  defaultQuota: 20,
  sharedNetwork: true,
};

export interface InstallationSeed {
  /** Recorded only by the first seed. */
  readonly profile?: InstallationProfile;
  /** The first platform admin's token, in plaintext. */
  readonly operatorToken: string;
  /** Plaintext of the demo tenant's admin token. The demo tenant is created only if both its tokens are given. */
  readonly demoToken?: string | undefined;
  readonly hiddenProviderJoinToken: string;
  readonly demoProviderJoinToken?: string | undefined;
  /** Creates a hidden provider for tenants' workers. If its machines are simulated, it offers the class `small`. */
  readonly workerProvider?: { readonly joinToken: string; readonly isSimulated: boolean } | undefined;
}

/** Seeds a new database; idempotent. Returns the names of settings whose token does not work. */
export class BootstrapInstallation extends Command<readonly string[]> {
  constructor(readonly seed: InstallationSeed) {
    super();
  }
}

@CommandHandler(BootstrapInstallation)
export class BootstrapInstallationHandler implements ICommandHandler<BootstrapInstallation> {
  constructor(private readonly store: InstallationRepository) {}

  async execute({ seed }: BootstrapInstallation): Promise<readonly string[]> {
    const platform = await this.store.ensureTenant(
      {
        name: PLATFORM_TENANT,
        displayName: 'Platform',
        kind: 'platform',
        ...(seed.profile && { profile: seed.profile }),
      },
      seed.profile === 'production'
        ? { policy: FIRST_PRODUCTION_POLICY, quota: FIRST_PRODUCTION_QUOTA }
        : undefined,
    );
    const active = {
      OPERATOR_TOKEN: await this.store.ensureToken(platform, {
        name: 'operator',
        role: 'platform-admin',
        hash: hashToken(seed.operatorToken),
      }),
      HIDDEN_PROVIDER_JOIN_TOKEN: await this.seedControlPlanes(
        platform,
        hashToken(seed.hiddenProviderJoinToken),
      ),
      ...(await this.seedDemo(seed)),
      'The join token of the provider workers': await this.seedWorkers(platform, seed),
    };
    return Object.entries(active).flatMap(([setting, isActive]) => (isActive ? [] : [setting]));
  }

  /** Returns whether the join token needs no warning. */
  private async seedControlPlanes(platform: string, hash: Uint8Array<ArrayBuffer>): Promise<boolean> {
    const provider = { name: 'embedded', alias: 'default', hidden: true };
    return (
      (await this.store.wasDeleted(platform, provider, hash)) ||
      this.store.ensureJoinToken(platform, await this.store.ensureProvider(platform, provider), hash)
    );
  }

  /**
   * Returns whether the join token needs no warning. Real machines of a local installation get no class: they share a
   * network, and only the operator may accept that risk.
   */
  private async seedWorkers(platform: string, { workerProvider }: InstallationSeed): Promise<boolean> {
    const workers = { name: 'workers', alias: null, hidden: true };
    if (
      workerProvider === undefined ||
      (await this.store.wasDeleted(platform, workers, hashToken(workerProvider.joinToken)))
    ) {
      return true;
    }
    const provider = await this.store.ensureProvider(platform, workers);
    if (workerProvider.isSimulated) {
      await this.store.ensureOfferedClass(platform, provider, SMALL);
    }
    return this.store.ensureJoinToken(platform, provider, hashToken(workerProvider.joinToken));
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
