import { Injectable } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { hasVersions } from '../../domain/fleet-upgrades/evaluate-version-member';
import { whyUpgradeSkips } from '../../domain/fleet-upgrades/foresee-upgrade';
import type { VersionsRollout } from '../../domain/fleet-upgrades/rollout';
import { skipForRefusal, withoutSkipped, type Skip } from '../../domain/fleet-upgrades/skipped-members';
import { lacksVersions, NO_TERMS } from '../../domain/fleet-upgrades/version-changes';
import { counted } from '../../domain/shared/counted';
import { DomainError } from '../../domain/shared/errors';
import type { AskedVersions } from '../../domain/versions/version-verdict';
import { BackupAvailability } from '../clusters/backup-availability';
import { expectsBackup } from '../clusters/upgrade-backup';
import { VersionRules } from '../releases/version-rules';
import { PlanUpgrade } from '../upgrades/plan-upgrade.query';
import { FleetUpgradeRunRepository, type Candidate } from './fleet-upgrade-run.repository';

/** Templates differ, so the versions are rejected only after this many clusters refuse them. */
const TRIED = 3;

/** Selects the clusters of a fleet upgrade, and marks those that it will skip. */
@Injectable()
export class UpgradeChoice {
  constructor(
    private readonly repository: FleetUpgradeRunRepository,
    private readonly queries: QueryBus,
    private readonly rules: VersionRules,
    private readonly backups: BackupAvailability,
  ) {}

  /** Throws FLEET_UPGRADE_EMPTY or FLEET_UPGRADE_REFUSED if no cluster would be upgraded. */
  async choose(rollout: VersionsRollout, tenants: readonly string[]): Promise<Candidate[]> {
    const { versions, overridesWindow } = rollout;
    const behind = (await this.repository.candidates(tenants)).filter(
      (one) =>
        lacksVersions(versions, one) || (overridesWindow && one.awaitsWindow && hasVersions(versions, one)),
    );
    const contextOf = await this.rules.readAllContexts();
    const hasStore = await this.backups.hasStore();
    const foreseen = behind.map((one): Candidate => {
      const cluster = { ...one.stored, expectsBackup: expectsBackup(one.stored, one.stored.spec, hasStore) };
      return { ...one, skip: whyUpgradeSkips(rollout, cluster, contextOf(one.tenantId, cluster.spec)) };
    });
    const refused = await this.tryTemplates(versions, withoutSkipped(foreseen));
    const clusters = foreseen.map((one) => ({ ...one, skip: one.skip ?? refused.get(one.clusterId) }));
    if (refused.size === TRIED) {
      throw whyNoneUpgrades(clusters.filter(({ clusterId }) => refused.has(clusterId)));
    }
    if (withoutSkipped(clusters).length === 0) {
      throw whyNoneUpgrades(clusters);
    }
    return clusters;
  }

  /** The checks of a whole template are slow, so they run only until one cluster passes. Returns the refusals by cluster ID. */
  private async tryTemplates(
    versions: AskedVersions,
    clusters: readonly Candidate[],
  ): Promise<Map<string, Skip>> {
    const refused = new Map<string, Skip>();
    for (const { tenantId, clusterId, cluster } of clusters.slice(0, TRIED)) {
      const { preview } = await this.queries.execute(new PlanUpgrade(tenantId, cluster, versions, NO_TERMS));
      if (preview.refusal === undefined) {
        break;
      }
      refused.set(clusterId, skipFor(preview.refusal));
    }
    return refused;
  }
}

function whyNoneUpgrades(skipped: readonly Candidate[]): DomainError {
  const minor = skipped.filter(({ skip }) => skip?.cause === 'MinorUpgrade');
  const refused = skipped.find(
    ({ skip }) => skip?.cause !== 'MinorUpgrade' && skip?.cause !== 'NoUpgradePath',
  );
  if (refused?.skip !== undefined) {
    const message = `cannot upgrade ${refused.name}: ${refused.skip.message}`;
    return new DomainError('refused', 'FLEET_UPGRADE_REFUSED', message);
  }
  if (minor.length === 0) {
    return new DomainError('refused', 'FLEET_UPGRADE_EMPTY', 'no cluster is eligible for these versions');
  }
  const message = `no cluster is eligible for these versions as a patch release; ${counted(minor.length, 'cluster')} would need a minor upgrade`;
  return new DomainError('refused', 'FLEET_UPGRADE_EMPTY', message, {
    help: 'A minor upgrade cannot be undone. To make it, add --include-minor, or set patchOnly to false in the API.',
  });
}

export function skipFor({ violations: [first], code, message }: DomainError): Skip {
  return skipForRefusal(first?.code ?? code, first?.reason ?? message);
}
