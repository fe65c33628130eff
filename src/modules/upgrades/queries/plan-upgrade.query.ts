import { Query } from '@nestjs/cqrs';
import type { PreflightCheck, PreflightMachine } from '../../../domain/preview/preflight-upgrade';
import type { OperationKind } from '../../operations/operation.repository';
import type { ChangeTerms } from '../../templates/ports/template-compiler';
import type { SyncPreview } from '../../templates/preview-sync';
import type { UpgradeRequest } from '../upgrade-request';

export interface UpgradePlan {
  readonly preview: SyncPreview;
  readonly operations: readonly OperationKind[];
  readonly checks: readonly PreflightCheck[];
  readonly machines: readonly PreflightMachine[];
}

/** Plans an upgrade machine by machine and checks whether it could start now. Changes nothing. */
export class PlanUpgrade extends Query<UpgradePlan> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly input: UpgradeRequest,
    readonly terms: ChangeTerms,
  ) {
    super();
  }
}
