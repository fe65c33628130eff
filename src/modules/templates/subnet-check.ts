import { Injectable } from '@nestjs/common';
import { findSetOverlap, overlapViolation } from '../../domain/network/check-set-networks';
import type { Violation, CheckVerdict } from '../../domain/shared/errors';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { TemplateReview } from './ports/template-compiler';

/** Refuses subnets that leave a set's machines no address, and warns of other overlaps. */
@Injectable()
export class SubnetCheck {
  constructor(private readonly machines: MachineNetworkRepository) {}

  /** A stored cluster that keeps its subnets gets only warnings. */
  async check(
    tenantId: string,
    { controlPlane, workers }: ClusterSpec,
    { networks, keepsSubnets }: Pick<TemplateReview, 'networks' | 'keepsSubnets'>,
  ): Promise<CheckVerdict> {
    const violations: Violation[] = [];
    const warnings: Violation[] = [];
    const sets = [controlPlane, ...workers];
    const known = await this.machines.ofSources(
      tenantId,
      sets.map(({ source }) => source),
    );
    sets.forEach((set, index) => {
      const overlap = findSetOverlap(set, known[index] ?? [], networks);
      if (overlap !== undefined) {
        (overlap.isFatal && !keepsSubnets ? violations : warnings).push(overlapViolation(set, overlap));
      }
    });
    return { violations, warnings };
  }
}
