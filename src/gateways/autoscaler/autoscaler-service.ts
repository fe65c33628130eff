/** Serves cluster-autoscaler's externalgrpc protocol, on the provider gateway's port. */
import { status, type handleUnaryCall } from '@grpc/grpc-js';
import { readAutoscalerUri, type AutoscalerIdentity } from '../../domain/autoscaling/autoscaler-identity';
import type { TemplateNode } from '../../domain/autoscaling/template-node';
import { findGroup, type Instance, type NodeGroup } from '../../domain/planner/autoscaling/node-groups';
import { cancelGrowth, growPool } from '../../domain/planner/autoscaling/scale-pool';
import * as wire from '../../generated/proto/autoscaler/externalgrpc';
import { unknownAutoscaler, type AutoscaledPools } from '../../modules/autoscaling/autoscaled-pools';
import { unaryHandler } from '../grpc-status';
import { verifiedUri } from '../provider/verify-client';

export interface AutoscalerServiceParts {
  readonly pools: AutoscaledPools;
  readonly caPem: () => Promise<string>;
  /** Rejects while the database may be older than the machines. */
  readonly requireCurrent: () => Promise<void>;
  readonly onFault: (rpc: string, error: unknown) => void;
}

/** Keeps the autoscaler from taking a label with an empty name for a GPU's. No Node has this one. */
const GPU_LABEL = 'quorate.dev/accelerator';
const ERROR_CLASSES = { outOfResources: 1, other: 99 } as const;
const STATES = {
  creating: wire.InstanceStatus_InstanceState.instanceCreating,
  running: wire.InstanceStatus_InstanceState.instanceRunning,
  deleting: wire.InstanceStatus_InstanceState.instanceDeleting,
} as const;

export function createAutoscalerService({
  pools,
  caPem,
  requireCurrent,
  onFault,
}: AutoscalerServiceParts): wire.CloudProviderServer {
  const unary = <In, Out>(
    handle: (caller: AutoscalerIdentity, request: In) => Promise<Out>,
  ): handleUnaryCall<In, Out> =>
    unaryHandler(
      (error, path) => onFault(path, error),
      async (call) => {
        const caller = readAutoscalerUri(verifiedUri(call, await caPem(), new Date()) ?? '');
        if (caller === undefined) {
          throw unknownAutoscaler();
        }
        return handle(caller, call.request);
      },
    );
  const constant = <Out>(response: Out): handleUnaryCall<wire.Empty, Out> =>
    unary((caller) => pools.list(caller).then(() => response));
  const command = <In>(
    run: (caller: AutoscalerIdentity, request: In) => Promise<void>,
  ): handleUnaryCall<In, wire.Empty> =>
    unary(async (caller, request) => {
      await requireCurrent();
      await run(caller, request);
      return {};
    });
  // The autoscaler then uses its defaults.
  const unimplemented: handleUnaryCall<wire.Empty, wire.Empty> = (_, respond) =>
    respond({ code: status.UNIMPLEMENTED, details: 'Quorate does not implement this optional method' });

  return {
    refresh: command((caller) => pools.refresh(caller)),
    nodeGroups: unary(async (caller) => ({ nodeGroups: (await pools.list(caller)).map(presentGroup) })),
    nodeGroupForNode: unary(async (caller, { node }) => {
      const group = (await pools.list(caller)).find(({ instances }) =>
        instances.some(({ id }) => id === node?.providerID),
      );
      return { nodeGroup: group && presentGroup(group) };
    }),
    nodeGroupTargetSize: unary(async (caller, { id }) => ({
      targetSize: findGroup(await pools.list(caller), id).set.replicas,
    })),
    nodeGroupNodes: unary(async (caller, { id }) => ({
      instances: findGroup(await pools.list(caller), id).instances.map(presentInstance),
    })),
    nodeGroupTemplateNodeInfo: unary(async (caller, { id }) => {
      const bytes = encodeNode(await pools.template(caller, id));
      return { nodeInfo: bytes, nodeBytes: bytes };
    }),
    nodeGroupIncreaseSize: command((caller, { id, delta }) =>
      pools.scale(caller, id, (_snapshot, group) => growPool(group, delta)),
    ),
    nodeGroupDecreaseTargetSize: command((caller, { id, delta }) =>
      pools.scale(caller, id, (snapshot, group) => cancelGrowth(snapshot, group, delta)),
    ),
    nodeGroupDeleteNodes: command((caller, { id, nodes }) => {
      const named = nodes.map(({ name, providerID }) => ({ name, providerId: providerID }));
      return pools.remove(caller, id, named);
    }),
    gpuLabel: constant({ label: GPU_LABEL }),
    getAvailableGpuTypes: constant({}),
    cleanup: constant({}),
    pricingNodePrice: unimplemented,
    pricingPodPrice: unimplemented,
    nodeGroupGetOptions: unimplemented,
  };
}

const presentGroup = ({ set, minSize, maxSize }: NodeGroup): wire.NodeGroup => ({
  id: set.name,
  minSize,
  maxSize,
});

const presentInstance = ({ id, state, failure }: Instance): wire.Instance => ({
  id,
  status: {
    instanceState: STATES[state],
    errorInfo: failure && {
      errorCode: failure.reason,
      errorMessage: failure.message,
      instanceErrorClass:
        failure.reason === 'NoCapacity' ? ERROR_CLASSES.outOfResources : ERROR_CLASSES.other,
    },
  },
});

const quantities = (texts: TemplateNode['capacity']): wire.Node_Status['capacity'] =>
  Object.fromEntries(Object.entries(texts).map(([resource, text]) => [resource, { text }]));

function encodeNode({ name, labels, taints, capacity, allocatable }: TemplateNode): Buffer {
  const conditions = [{ type: 'Ready', status: 'True' }];
  const node = wire.Node.encode({
    metadata: { name, labels },
    spec: { taints: [...taints] },
    status: { capacity: quantities(capacity), allocatable: quantities(allocatable), conditions },
  });
  return Buffer.from(node.finish());
}
