import { Command } from '@nestjs/cqrs';

export interface InstallationSeed {
  /** Plaintext of the token of the first platform admin. */
  readonly operatorToken: string;
  /** Plaintext of the demo tenant's admin token. The demo tenant is created only if both its tokens are given. */
  readonly demoToken?: string | undefined;
  readonly hiddenProviderJoinToken: string;
  readonly demoProviderJoinToken?: string | undefined;
}

/** Makes a fresh database usable; repeated with the same seed, it changes nothing. Returns the settings whose token does not work. */
export class BootstrapInstallation extends Command<readonly string[]> {
  constructor(readonly seed: InstallationSeed) {
    super();
  }
}
