/** Lists the halts that keep a cluster's template from being applied, for its status and a sync that changes nothing. */
import { Injectable } from '@nestjs/common';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { findHaltedChanges, isHalt, type HaltedChange } from '../../domain/operations/halted-changes';
import { isRequested } from '../../domain/planner/observe/changes/observe-window';
import { TENANT_COMMANDS } from '../../domain/planner/status/advised-commands';
import { haltsAndWaits } from '../../domain/planner/status/condition-halts';
import { readAsTenant, tenantActs, type ReadRemedy } from '../../domain/planner/status/remedies';
import type { ConditionReason } from '../../domain/shared/condition-names';
import type { Violation } from '../../domain/shared/errors';
import { HALT_CODES } from '../../domain/shared/halt-codes';
import type { ClusterRow } from '../clusters/cluster-rows';
import { ClusterInspector } from '../clusters/ports/cluster-inspector';
import { OperationRepository, TEMPLATE_KINDS } from '../operations/operation.repository';

export type Halt = HaltedChange & Pick<ReadRemedy, 'action' | 'command'>;

const HISTORY = { size: 100, after: undefined } as const;

@Injectable()
export class HaltCheck {
  constructor(
    private readonly operations: OperationRepository,
    private readonly inspector: ClusterInspector,
  ) {}

  async list(tx: TenantTx, cluster: ClusterRow | undefined): Promise<Halt[]> {
    if (cluster?.conditions.some(isHalt) !== true) {
      return [];
    }
    const { items } = await this.operations.list(
      tx,
      { clusterId: cluster.id, kinds: TEMPLATE_KINDS },
      HISTORY,
    );
    const inspected = await this.inspector.inspect(cluster.id);
    const halts = findHaltedChanges({
      conditions: cluster.conditions,
      maintenance: cluster.maintenance,
      isRequested: inspected !== undefined && isRequested(inspected.snapshot),
      operations: items,
    });
    return halts.map((halt) => withRemedy(halt, cluster));
  }
}

function withRemedy(halt: HaltedChange, cluster: ClusterRow): Halt {
  const remedy = haltsAndWaits(cluster).find(
    ({ waitsFor }) => HALT_CODES[waitsFor as ConditionReason] === halt.code,
  );
  const { action, command } = readAsTenant(
    remedy ?? tenantActs('To see what to do, run:', TENANT_COMMANDS.explain(cluster.name)),
    true,
  );
  return { ...halt, action, command };
}

export const warnOfHalt = ({ requester, message, action }: Halt): Violation => ({
  path: '',
  code: 'CHANGE_HALTED',
  reason: `${requester === 'tenant' ? 'An earlier change' : 'A change by the platform'} is halted: ${message}.`,
  remedy: action,
});
