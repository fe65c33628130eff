import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { ClusterSnapshot } from '../../domain/planner/model/cluster-snapshot';
import { recordDecision } from '../../domain/support-bundles/record-decision';
import type { RequestContext } from '../../platform/http/request-context';
import type { ClusterOverview } from '../clusters/cluster-rows';
import {
  getCluster,
  listClusterMachines,
  presentCluster,
  presentClusterMachine,
} from '../clusters/clusters.schemas';
import { GetMachineConfigs, ListReadOnlyPatches } from '../clusters/configs/configs.query';
import { getMachineConfigs, listReadOnlyPatches } from '../clusters/configs/configs.schemas';
import { getControlPlane } from '../explain/control-plane.schemas';
import { existing } from '../clusters/existing-cluster';
import { explainCluster, presentExplain } from '../explain/explain.schemas';
import { admitToCluster, callerOf } from '../clusters/machines/admit-to-machine';
import { ClusterInspector } from '../clusters/ports/cluster-inspector';
import { presentControlPlane } from '../explain/present-control-plane';
import { ExplainCluster } from '../explain/explain.query';
import { GetCluster, ListClusterMachines } from '../clusters/queries/clusters.query';
import { GetControlPlane } from '../explain/control-plane.query';
import { ReadTimeline } from '../timeline/read-timeline.query';
import { presentTimelineEntry, readTimeline } from '../timeline/timeline.schemas';
import { ListRequestSets } from '../fleet/request-sets.query';
import { presentRequestSet } from '../fleet/request-sets.schemas';
import { ListOperations } from '../operations/operations.query';
import { listOperations, presentOperation } from '../operations/operations.schemas';
import { invocationOf } from '../../platform/http/invocation-of';
import { StepLogRepository } from './step-log.repository';
import { getClusterSupportBundle, type SupportBundle } from './support-bundles.schemas';
import * as fields from './view-fields';
import { FIRST_PAGE, listed, writeBundle, type Section } from './write-bundle';

/** No route shows these sections. */
const INTERNALS: Section['route'] = { access: { resource: 'support-bundle', verb: 'explain' } };

export class GetClusterBundle extends Query<SupportBundle> {
  constructor(
    readonly context: RequestContext,
    readonly cluster: string,
  ) {
    super();
  }
}

@QueryHandler(GetClusterBundle)
export class GetClusterBundleHandler implements IQueryHandler<GetClusterBundle> {
  constructor(
    private readonly queries: QueryBus,
    private readonly inspector: ClusterInspector,
    private readonly steps: StepLogRepository,
  ) {}

  async execute({ context, cluster }: GetClusterBundle): Promise<SupportBundle> {
    const row = await this.queries.execute(new GetCluster(context.tenant.id, cluster));
    admitToCluster(callerOf(context), getClusterSupportBundle.access, row);
    return writeBundle('cluster', context, {
      ...this.memberSections(context, row),
      ...this.operatorSections(context, row),
      ...this.supportSections(row),
    });
  }

  /** Operators may read two of these for a managed control plane. Their queries filter and audit that. */
  private memberSections(context: RequestContext, row: ClusterOverview): Record<string, Section> {
    const { queries } = this;
    const { id: tenantId } = context.tenant;
    const { name } = row;
    const invocation = invocationOf(context);
    const caller = callerOf(context);
    return {
      cluster: {
        route: getCluster,
        fields: fields.CLUSTER,
        read: () => Promise.resolve({ value: presentCluster(row, context) }),
      },
      explain: {
        route: explainCluster,
        fields: fields.EXPLAIN,
        read: async () => ({
          value: presentExplain(await queries.execute(new ExplainCluster(invocation, caller, name)), context),
        }),
      },
      machines: {
        route: listClusterMachines,
        fields: fields.MACHINE,
        read: async () =>
          listed(await queries.execute(new ListClusterMachines(tenantId, name, FIRST_PAGE)), (machine) =>
            presentClusterMachine(machine, context),
          ),
      },
      machineConfigs: {
        route: getMachineConfigs,
        fields: fields.MACHINE_CONFIGS,
        read: async () => ({ value: await queries.execute(new GetMachineConfigs(tenantId, name)) }),
      },
      operations: {
        route: listOperations,
        fields: fields.OPERATION,
        read: async () =>
          listed(
            await queries.execute(new ListOperations(tenantId, { clusterId: row.id }, FIRST_PAGE)),
            (operation) => presentOperation(operation, context.principal),
          ),
      },
      timeline: {
        route: readTimeline,
        fields: fields.TIMELINE,
        read: async () =>
          listed(
            await queries.execute(new ReadTimeline(invocation, caller, name, FIRST_PAGE)),
            presentTimelineEntry,
          ),
      },
    };
  }

  private operatorSections(context: RequestContext, { name }: ClusterOverview): Record<string, Section> {
    const { queries } = this;
    const { tenant } = context;
    const caller = callerOf(context);
    return {
      controlPlane: {
        route: getControlPlane,
        fields: fields.CONTROL_PLANE,
        read: async () => ({
          value: presentControlPlane(
            await queries.execute(new GetControlPlane(tenant.id, caller, name)),
            context,
          ),
        }),
      },
      readOnlyPatches: {
        route: listReadOnlyPatches,
        fields: fields.READ_ONLY_PATCH,
        read: async () => ({
          value: await queries.execute(new ListReadOnlyPatches(tenant.id, caller, name)),
        }),
      },
      requestSets: {
        // The route of request sets has no tenant in its path. The same roles may call both.
        route: getControlPlane,
        fields: fields.REQUEST_SET,
        read: async () =>
          listed(
            await queries.execute(new ListRequestSets(FIRST_PAGE, { tenant: tenant.name, cluster: name })),
            presentRequestSet,
          ),
      },
    };
  }

  private supportSections({ id, name }: ClusterOverview): Record<string, Section> {
    return {
      stepLog: {
        route: INTERNALS,
        fields: fields.STEP_LOG,
        read: async () => listed(await this.steps.listLatest(id, FIRST_PAGE), (step) => step),
      },
      decision: {
        route: INTERNALS,
        fields: (snapshot, placeholders) => recordDecision(snapshot as ClusterSnapshot, placeholders),
        read: async () => ({ value: existing(await this.inspector.inspect(id), name).snapshot }),
      },
    };
  }
}
