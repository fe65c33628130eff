import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { MAX_LOG_LINES, mergeLogs, parseContainerLog, type LogLine } from '../../domain/logs/merge-logs';
import { DomainError } from '../../domain/shared/errors';
import { hideIpAddresses } from '../../domain/shared/hide-ip-addresses';
import type { Call, ResponseOf } from '../../platform/http/route';
import { ControlPlaneAccess } from '../monitoring/control-plane-access';
import type { ControlPlaneMachine } from '../monitoring/control-planes';
import { AuditLog } from '../../database/audit-log';
import { invocationOf } from '../../platform/http/invocation-of';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { AuditWindow } from './audit-window';
import { ComponentLogs } from './component-logs';
import { readClusterLogs } from './logs.schemas';

export class ReadClusterLogs extends Query<ResponseOf<typeof readClusterLogs>> {
  constructor(
    readonly call: Call<typeof readClusterLogs>,
    readonly signal: AbortSignal,
  ) {
    super();
  }
}

@QueryHandler(ReadClusterLogs)
export class ReadClusterLogsHandler implements IQueryHandler<ReadClusterLogs> {
  constructor(
    private readonly access: ControlPlaneAccess,
    private readonly logs: ComponentLogs,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
    private readonly window: AuditWindow,
  ) {}

  async execute({ call, signal }: ReadClusterLogs): Promise<ResponseOf<typeof readClusterLogs>> {
    const { component, tail, cursor } = call.query;
    // A support session acts inside the tenant, so it is not a platform principal.
    if (component === 'audit' && (call.principal.isPlatform || call.principal.role === 'support-viewer')) {
      throw new DomainError(
        'forbidden',
        'FORBIDDEN',
        "the audit log holds the tenant's data, and needs an elevated support session",
      );
    }
    const plane = await this.access.controlPlane(call, call.params.cluster, call.query.machine);
    if (call.principal.isPlatform) {
      // Logs name the tenant's objects, so the tenant can see who read them.
      const object = `cluster/${call.params.cluster}`;
      await this.work.run(call.tenant.id, (tx) =>
        this.audit.allowed(tx, invocationOf(call), 'logs.get', object, { component }),
      );
    }
    if (component === 'audit') {
      return this.window.read(plane, call.params.cluster, call.query);
    }
    if (component === 'cluster-autoscaler' && plane.hasAutoscaler !== true) {
      const warning = 'No autoscaler runs, because no pool of this cluster is autoscaled.';
      return { lines: [], machines: [], cursor: '', warnings: [warning] };
    }
    const warnings = plane.machines.length === 0 ? ['The cluster has no running control-plane machine.'] : [];
    const read = async (machine: ControlPlaneMachine): Promise<[string, LogLine[]]> => {
      const { hostname } = machine;
      try {
        return [
          hostname,
          parseContainerLog(
            hostname,
            await this.logs.tail(plane, machine, component, cursor === '' ? tail : MAX_LOG_LINES, signal),
            plane.claimedAt,
          ),
        ];
      } catch {
        warnings.push(`${hostname}: the machine is unreachable, or ${component} has not started.`);
        return [hostname, []];
      }
    };
    const end = this.access.beginLiveRead(plane);
    const logs = await Promise.all(plane.machines.map(read)).finally(end);
    const { lines, positions, gaps } = mergeLogs(new Map(logs), new Map(new URLSearchParams(cursor)));
    const shown = cursor === '' ? lines.slice(-tail) : lines;
    return {
      lines: plane.managed ? shown.map((line) => ({ ...line, text: hideIpAddresses(line.text) })) : shown,
      machines: [...positions.keys()],
      cursor: new URLSearchParams([...positions]).toString(),
      warnings: [
        ...warnings.sort(),
        ...gaps.map(
          (hostname) => `${hostname}: lines may be missing, because the log restarted or grew too fast.`,
        ),
      ],
    };
  }
}
