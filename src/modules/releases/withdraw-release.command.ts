import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { findRelease, type ReleaseCatalogue, type TalosRelease } from '../../domain/versions/release';
import { DomainError } from '../../domain/shared/errors';
import { readVersion } from '../../domain/versions/parse-version';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { ReleaseCatalogRepository } from './release-catalog.repository';
import { ReleaseRepository } from './release.repository';
import { isWithdrawnUpstream, presentRelease, type ReleaseView } from './releases.schemas';
import { VersionRules } from './version-rules';

export class WithdrawRelease extends Command<ReleaseView> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly version: string,
    readonly reason: string,
    readonly use: string,
  ) {
    super();
  }
}

@CommandHandler(WithdrawRelease)
export class WithdrawReleaseHandler implements ICommandHandler<WithdrawRelease> {
  constructor(
    private readonly rules: VersionRules,
    private readonly releases: ReleaseRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
    private readonly catalog: ReleaseCatalogRepository,
  ) {}

  async execute({ invocation, version: named, reason, use }: WithdrawRelease): Promise<ReleaseView> {
    const catalogue = await this.rules.catalogue();
    const { version } = known(catalogue, named);
    const replacement = findRelease(catalogue, use);
    if (replacement === undefined || replacement.withdrawn !== undefined || replacement.version === version) {
      throw new DomainError(
        'invalid',
        'RELEASE_REPLACEMENT_INVALID',
        `${use} is not a valid replacement for ${version}`,
      );
    }
    await this.work.run(invocation.tenantId, async (tx) => {
      const { version: instead } = replacement;
      await this.releases.withdraw(tx, {
        version,
        reason,
        use: instead,
        by: invocation.actor,
        at: new Date(),
      });
      await this.audit.allowed(tx, invocation, 'release.withdraw', `release/${version}`, {
        reason,
        use: instead,
      });
    });
    await this.catalog.announceToClusters(version);
    return present(await this.rules.catalogue(), version);
  }
}

export class RestoreRelease extends Command<ReleaseView> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly version: string,
  ) {
    super();
  }
}

@CommandHandler(RestoreRelease)
export class RestoreReleaseHandler implements ICommandHandler<RestoreRelease> {
  constructor(
    private readonly rules: VersionRules,
    private readonly releases: ReleaseRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
    private readonly catalog: ReleaseCatalogRepository,
  ) {}

  async execute({ invocation, version: named }: RestoreRelease): Promise<ReleaseView> {
    const { version } = known(await this.rules.catalogue(), named);
    if (isWithdrawnUpstream(version)) {
      throw new DomainError(
        'refused',
        'RELEASE_WITHDRAWN_AT_SOURCE',
        `Talos ${version} was withdrawn upstream`,
      );
    }
    await this.work.run(invocation.tenantId, async (tx) => {
      await this.releases.restore(tx, version);
      await this.audit.allowed(tx, invocation, 'release.restore', `release/${version}`);
    });
    await this.catalog.announceToClusters(version);
    return present(await this.rules.catalogue(), version);
  }
}

const present = (catalogue: ReleaseCatalogue, version: string): ReleaseView =>
  presentRelease(catalogue, known(catalogue, version));

function known(catalogue: ReleaseCatalogue, named: string): TalosRelease {
  const release = readVersion(named)?.full === true ? findRelease(catalogue, named) : undefined;
  if (release === undefined) {
    throw new DomainError('not-found', 'RELEASE_NOT_FOUND', `release ${named} not found`);
  }
  return release;
}
