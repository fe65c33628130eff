import { Command } from '@nestjs/cqrs';
import type { InstallationProfile } from '../../../domain/cluster/installation-profile';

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
