import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import {
  isKubernetesRelease,
  KUBERNETES_MINORS,
  kubernetesReleasesOf,
} from '../../domain/versions/kubernetes-releases';
import { DomainError } from '../../domain/shared/errors';
import { canonicalVersion, minorOf } from '../../domain/versions/parse-version';
import { AuditLog } from '../../database/audit-log';
import { refuseOverwrite } from '../../platform/http/if-match';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { presentKubernetesMinor, type KubernetesMinorView } from './kubernetes-releases.schemas';
import { ReleaseRepository } from './release.repository';
import { VersionRules } from './version-rules';

/** Offers a Kubernetes release, or withdraws it with a reason. */
export class PutKubernetesRelease extends Command<KubernetesMinorView> {
  constructor(
    readonly invocation: Invocation,
    readonly version: string,
    readonly withdrawn: string | undefined,
    readonly ifMatch?: string,
  ) {
    super();
  }
}

@CommandHandler(PutKubernetesRelease)
export class PutKubernetesReleaseHandler implements ICommandHandler<PutKubernetesRelease> {
  constructor(
    private readonly rules: VersionRules,
    private readonly releases: ReleaseRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async execute({
    invocation,
    version: named,
    withdrawn,
    ifMatch,
  }: PutKubernetesRelease): Promise<KubernetesMinorView> {
    if (!isKubernetesRelease(named)) {
      const range = `${KUBERNETES_MINORS[0]} to ${KUBERNETES_MINORS.at(-1)}`;
      throw new DomainError(
        'not-found',
        'RELEASE_NOT_FOUND',
        `${named} is not a patch release of Kubernetes ${range}`,
      );
    }
    const version = canonicalVersion(named);
    const { kubernetes } = await this.rules.catalogue();
    const known = kubernetesReleasesOf(minorOf(version), kubernetes).find((one) => one.version === version);
    const kind = known?.withdrawn === undefined ? 'release' : 'withdrawn release';
    refuseOverwrite(ifMatch, known !== undefined, `the ${kind} ${version}`);
    await this.work.run(invocation.tenantId, async (tx) => {
      await this.releases.putKubernetes(tx, { version, source: 'operator', ...(withdrawn && { withdrawn }) });
      await this.audit.allowed(
        tx,
        invocation,
        withdrawn === undefined ? 'release.add' : 'release.withdraw',
        `kubernetes-release/${version}`,
        { ...(withdrawn && { reason: withdrawn }) },
      );
    });
    return presentKubernetesMinor(minorOf(version), (await this.rules.catalogue()).kubernetes);
  }
}
