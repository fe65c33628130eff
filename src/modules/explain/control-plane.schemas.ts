/** The operator's view of a managed control plane. Unlike the tenant's, it says where the machines run. */
import { z } from 'zod';
import { MOVE_STATES } from '../../domain/planner/model/move-view';
import { REQUESTED_REPAIRS } from '../../domain/machines/repair';
import { WAYS_OUT } from '../../domain/planner/status/ways-out';
import { Count, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { BackupView } from '../backups/backups.schemas';
import { OperationView } from '../operations/operations.schemas';
import { actionsOf, ClusterMachineView, ClusterParams, ClusterView } from '../clusters/clusters.schemas';
import { DryRun, DryRunView } from '../clusters/dry-run.schemas';
import { Explain } from './explain.schemas';
import { WithReason } from '../../platform/http/reason.schemas';

export const PLANE_ACTIONS = ['defragment', 'back-up', 'pause', 'resume', 'restore'] as const;
export const PLANE_MACHINE_ACTIONS = [...REQUESTED_REPAIRS, 'remediate'] as const;

const PlaneMachine = z
  .strictObject({
    ...ClusterMachineView.pick({
      id: true,
      name: true,
      state: true,
      ready: true,
      talosVersion: true,
      message: true,
      marks: true,
      createdAt: true,
    }).shape,
    provider: z.string(),
    zone: z.string().nullable().describe('The failure domain that the provider reported.'),
    power: z
      .enum(['running', 'stopped', 'absent', 'unknown'])
      .describe('A machine that responds is running. Otherwise this is what its provider reported.'),
    probedAt: Time.nullable().describe('The latest probe, whatever its result.'),
    ...actionsOf(PLANE_MACHINE_ACTIONS),
    mayOverride: z.boolean().describe('The power cycle is refused, but the caller may override that.'),
  })
  .meta({ id: 'ControlPlaneMachine' });

const WayOut = z
  .strictObject({
    action: z.enum(WAYS_OUT),
    machine: z.string().nullable(),
    backup: z.string().nullable(),
    message: z.string(),
    command: z.string(),
  })
  .meta({ id: 'WayOut' });

const Etcd = z.strictObject({
  voters: Count,
  healthy: Count,
  quorum: Count,
  members: z.array(
    z.strictObject({
      id: z.string(),
      machine: z.string().nullable().describe('Null for a member without a machine.'),
      role: z.enum(['leader', 'follower', 'learner']),
      health: z.enum(['healthy', 'unhealthy', 'unknown']),
      alarms: z.array(z.string()),
      sizeBytes: z.int().min(0).nullable(),
      usedBytes: z.int().min(0).nullable().describe('Defragmentation frees the rest.'),
    }),
  ),
});

export const ControlPlaneView = z
  .strictObject({
    tenant: z.string(),
    cluster: ClusterView,
    machines: z.array(PlaneMachine),
    etcd: Etcd.nullable().describe('Null if no member responds, or the members disagree.'),
    move: z
      .strictObject({
        to: z.string(),
        converts: z.boolean().describe('It replaces exposed machines by hidden ones, at the same provider.'),
        state: z.enum(MOVE_STATES),
        message: z.string().nullable().describe('Why it halted.'),
        by: z.string(),
        reason: z.string(),
        at: Time,
      })
      .nullable()
      .describe('The latest move to another provider, or to hidden machines.'),
    explain: Explain,
    operations: z
      .array(OperationView)
      .describe('The last 5 replacements, repairs, defragmentations and restores.'),
    waysOut: z.array(WayOut).describe('What the caller can do now to end an outage, least harmful first.'),
    backups: z.array(BackupView).describe('The newest 20.'),
    ...actionsOf(PLANE_ACTIONS),
  })
  .meta({ id: 'ControlPlane' });
export type ControlPlaneView = z.output<typeof ControlPlaneView>;

export const getControlPlane = declareRoute({
  id: 'getControlPlane',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/control-plane',
  tag: 'Fleet',
  summary: 'Operators only: shows a managed control plane, and which actions are safe now',
  description: 'Actions are judged by the latest probes. The planner probes again before it acts.',
  access: { resource: 'control-plane', verb: 'get' },
  params: ClusterParams,
  response: ControlPlaneView,
});

export const defragmentEtcd = declareRoute({
  id: 'defragmentEtcd',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:defragment',
  tag: 'Fleet',
  summary: 'Operators only: defragments a managed etcd, one member at a time',
  description:
    'etcd is backed up first. If the control plane is unhealthy, the operation fails with ACTION_REFUSED. Repeating the request returns the running operation. Use dryRun to preview.',
  access: { resource: 'control-plane', verb: 'defragment' },
  params: ClusterParams,
  query: DryRun,
  body: WithReason,
  status: 202,
  response: OperationView,
  alternatives: { 200: DryRunView },
});
