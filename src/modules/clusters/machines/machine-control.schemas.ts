import { z } from 'zod';
import { PathName } from '../../../platform/http/names';
import { declareRoute } from '../../../platform/http/route';
import { OperationView } from '../../operations/operations.schemas';
import { ClusterMachineView, ClusterParams } from '../clusters.schemas';
import { Consequences, DryRun, DryRunView } from '../dry-run.schemas';
import { WithReason } from '../../../platform/http/reason.schemas';

const Params = ClusterParams.extend({ machine: PathName });
const PATH = 'tenants/{tenant}/clusters/{cluster}/machines/{machine}';

/** Released clients expect a machine from these routes, so a dry run adds a field instead of a second kind of response. */
const ProtectedMachineView = ClusterMachineView.extend({
  consequences: Consequences.optional().describe('Only in a dry run: what would happen, in this order.'),
}).meta({ id: 'ProtectedMachine' });

export const lockMachine = declareRoute({
  id: 'lockMachine',
  method: 'POST',
  path: `${PATH}:lock`,
  tag: 'Clusters',
  summary: 'Locks a worker against config changes, upgrades and replacement',
  description:
    'Independent of `locked` in the template: a sync removes only locks set by a template. A lock withdraws the replacement of the worker. It is refused with MACHINE_LEAVING if the worker leaves in a scale-down, or its wipe is ordered. Use dryRun to see which machine leaves instead, and when.',
  access: { resource: 'cluster-machine', verb: 'lock' },
  params: Params,
  query: DryRun,
  body: WithReason,
  response: ProtectedMachineView,
});

export const unlockMachine = declareRoute({
  id: 'unlockMachine',
  method: 'POST',
  path: `${PATH}:unlock`,
  tag: 'Clusters',
  summary: 'Unlocks a worker',
  access: { resource: 'cluster-machine', verb: 'unlock' },
  params: Params,
  response: ClusterMachineView,
});

export const keepMachine = declareRoute({
  id: 'keepMachine',
  method: 'POST',
  path: `${PATH}:keep`,
  tag: 'Clusters',
  summary: 'Excludes a machine from replacement, even if it is unhealthy',
  description:
    'Withdraws the replacement of a worker, whose successor leaves once the worker is Ready. Use dryRun to preview that. It is refused with MACHINE_LEAVING if the machine leaves in a scale-down, or it is too late to keep it. Only platform operators can do this on a managed control plane.',
  access: { resource: 'cluster-machine', verb: 'keep' },
  params: Params,
  query: DryRun,
  body: WithReason,
  response: ProtectedMachineView,
});

export const unkeepMachine = declareRoute({
  id: 'unkeepMachine',
  method: 'POST',
  path: `${PATH}:unkeep`,
  tag: 'Clusters',
  summary: 'Re-enables automatic replacement of a machine',
  access: { resource: 'cluster-machine', verb: 'unkeep' },
  params: Params,
  response: ClusterMachineView,
});

export const ForceEndBody = WithReason.extend({
  destroy: z
    .boolean()
    .optional()
    .describe(
      'Only for a machine that waits for DeletionDecision. Its provider deletes the VM by the recorded ID, which destroys an unrelated VM if that ID was reused. The approval lasts ten minutes.',
    ),
});

export const forceEnd = declareRoute({
  id: 'forceEndMachine',
  method: 'POST',
  path: `${PATH}:force-end`,
  tag: 'Clusters',
  summary: 'Forces the removal of a stuck machine, or approves a deletion that its provider is unsure of',
  description:
    'Only for machines listed as stuck and forceable. Deletes the machine record; the machine may still exist, and is listed as unowned when its provider reconnects. If the machine waits for KubernetesApi, DisruptionBudget, HealthCheck, DataDisk or WorkerRemoval, only that wait and its drain are skipped, and it is destroyed with its data disk. Only platform operators can do this on a managed control plane, or decide on the deletion of an offered worker. Use dryRun to preview.',
  access: { resource: 'cluster-machine', verb: 'force-end' },
  params: Params,
  query: DryRun,
  body: ForceEndBody,
  response: z.union([ClusterMachineView, DryRunView]),
});

export const remediateMachine = declareRoute({
  id: 'remediateMachine',
  method: 'POST',
  path: `${PATH}:remediate`,
  tag: 'Clusters',
  summary: 'Replaces a machine now, without waiting for the unhealthy timeout',
  description:
    'A working worker of a pool gets its successor first, within maxSurge. All other safety checks apply. A failed check fails the operation with REPLACEMENT_REFUSED, the reason and the calculation. Repeating the request returns the running operation. Only platform operators can do this on a managed control plane. Use dryRun to preview.',
  access: { resource: 'cluster-machine', verb: 'remediate' },
  params: Params,
  query: DryRun,
  body: WithReason,
  status: 202,
  response: OperationView,
  alternatives: { 200: DryRunView },
});

const REPAIR = {
  method: 'POST',
  tag: 'Clusters',
  description:
    'For machines of a managed control plane. The planner checks the request against fresh probes. A failed check fails the operation with ACTION_REFUSED, and a machine that does not recover fails it with ACTION_FAILED. Repeating the request returns the running operation. Use dryRun to preview.',
  access: { resource: 'cluster-machine', verb: 'repair' },
  params: Params,
  query: DryRun,
  body: WithReason,
  status: 202,
  response: OperationView,
  alternatives: { 200: DryRunView },
} as const;

export const restartKubelet = declareRoute({
  ...REPAIR,
  id: 'restartKubelet',
  path: `${PATH}:restart-kubelet`,
  summary: "Operators only: restarts a machine's kubelet",
});

export const rebootMachine = declareRoute({
  ...REPAIR,
  id: 'rebootMachine',
  path: `${PATH}:reboot`,
  summary: 'Operators only: reboots a machine through its Talos API',
});

export const powerCycleMachine = declareRoute({
  ...REPAIR,
  id: 'powerCycleMachine',
  path: `${PATH}:power-cycle`,
  summary: 'Operators only: power-cycles a machine through its provider, or starts a stopped one',
  body: WithReason.extend({
    override: z
      .string()
      .max(253)
      .optional()
      .describe(
        "The cluster's name, to power-cycle an unreachable machine although the Kubernetes API may depend on it. Preview the risk with dryRun first. The power cycle is withdrawn if the machine responds again.",
      ),
  }),
});
