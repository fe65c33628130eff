/** The operator's actions. The API says which are refused and why, and what each would do. */
import type { ReactNode } from 'react';
import { unwrap, api } from '../../../api/client';
import type { ControlPlane, PlaneMachine } from '../../../api/control-plane';
import { refusalOf, type ButtonChoices } from '../../../ui/forms/action-button';
import { ConfirmButton } from '../../../ui/forms/confirm-dialog';
import { DRY_RUN, DryRun } from '../../../ui/forms/dry-run';
import { RestoreNewest } from '../../backups/restore-newest';

const CLUSTER = '/api/v1/tenants/{tenant}/clusters/{cluster}';

type MachineAction = PlaneMachine['allowedActions'][number];
type PlaneAction = Exclude<ControlPlane['allowedActions'][number], 'restore'>;

export const MACHINE_ACTIONS: Readonly<Record<MachineAction, string>> = {
  'restart-kubelet': 'Restart kubelet',
  reboot: 'Reboot',
  'power-cycle': 'Power-cycle',
  remediate: 'Replace',
};

const PLANE_ACTIONS: Readonly<Record<PlaneAction, string>> = {
  defragment: 'Defragment',
  'back-up': 'Back up',
  pause: 'Pause',
  resume: 'Resume',
};

const Visibility = ({ hasReason }: { hasReason: boolean }) => (
  <p className="q-dim">
    The tenant sees this action{hasReason && ' and your reason'} in the cluster&apos;s timeline.
  </p>
);

export function MachineButton({
  plane,
  machine,
  action,
}: {
  plane: ControlPlane;
  machine: PlaneMachine;
  action: MachineAction;
}) {
  const url = `${CLUSTER}/machines/{machine}:${action}` as const;
  const path = { tenant: plane.tenant, cluster: plane.cluster.name, machine: machine.name };
  const label = action === 'power-cycle' && machine.power === 'stopped' ? 'Start' : MACHINE_ACTIONS[action];
  return (
    <ConfirmButton
      look="section"
      refused={refusalOf(machine, action)}
      title={`${label}: ${machine.name}`}
      label={label}
      isDanger={action === 'remediate'}
      needsReason
      act={({ reason }) => api.POST(url, { params: { path }, body: { reason } })}
    >
      <DryRun
        run={() => unwrap(api.POST(url, { params: { path, query: DRY_RUN.query }, body: DRY_RUN.body }))}
      />
      <Visibility hasReason />
    </ConfirmButton>
  );
}

/** Power-cycles an unreachable machine although the Kubernetes API may depend on it. */
export function OverrideButton({ plane, machine }: { plane: ControlPlane; machine: PlaneMachine }) {
  const url = `${CLUSTER}/machines/{machine}:power-cycle` as const;
  const cluster = plane.cluster.name;
  const path = { tenant: plane.tenant, cluster, machine: machine.name };
  const dryRun = { params: { path, query: DRY_RUN.query }, body: { ...DRY_RUN.body, override: cluster } };
  return (
    <ConfirmButton
      look="section"
      refused={undefined}
      title={`Override the safety check: ${machine.name}`}
      label="Power-cycle anyway"
      isDanger
      needsReason
      name={cluster}
      act={({ reason }) => api.POST(url, { params: { path }, body: { reason, override: cluster } })}
    >
      <DryRun run={() => unwrap(api.POST(url, dryRun))} />
      <Visibility hasReason />
    </ConfirmButton>
  );
}

export const PlaneRestoreButton = ({ plane }: { plane: ControlPlane }) => (
  <RestoreNewest
    tenant={plane.tenant}
    cluster={plane.cluster.name}
    backup={plane.cluster.backup.newestId ?? ''}
    look="section"
    refused={refusalOf(plane, 'restore')}
    isOperator
  />
);

export const RetryButton = ({ plane: { tenant, cluster } }: { plane: ControlPlane }) => (
  <ConfirmButton
    look="section"
    refused={refusalOf(cluster, 'retry-upgrade')}
    title={`Retry the rollout: ${cluster.name}`}
    label="Retry"
    act={() => api.POST(`${CLUSTER}/upgrade:retry`, { params: { path: { tenant, cluster: cluster.name } } })}
  >
    <p>
      The failed step runs again, and may reboot or replace a machine. Work that the tenant did not request
      waits for its maintenance window.
    </p>
    <Visibility hasReason={false} />
  </ConfirmButton>
);

export function PlaneButton({
  plane,
  action,
  look = 'section',
}: {
  plane: ControlPlane;
  action: PlaneAction;
  look?: ButtonChoices['look'];
}) {
  const path = { tenant: plane.tenant, cluster: plane.cluster.name };
  const dryRun = { path, query: DRY_RUN.query };
  const explanations: Readonly<Record<PlaneAction, ReactNode>> = {
    defragment: (
      <DryRun run={() => unwrap(api.POST(`${CLUSTER}:defragment`, { params: dryRun, body: DRY_RUN.body }))} />
    ),
    resume: <DryRun run={() => unwrap(api.POST(`${CLUSTER}:resume`, { params: dryRun }))} />,
    'back-up': <p>A snapshot of etcd is taken and verified. The cluster keeps serving.</p>,
    pause: <p>The cluster keeps running. Changes, upgrades and repairs stop until an operator resumes it.</p>,
  };
  return (
    <ConfirmButton
      look={look}
      refused={refusalOf(plane, action)}
      title={`${PLANE_ACTIONS[action]}: ${plane.cluster.name}`}
      label={PLANE_ACTIONS[action]}
      needsReason={action !== 'resume'}
      act={({ reason }) =>
        action === 'resume'
          ? api.POST(`${CLUSTER}:resume`, { params: { path } })
          : api.POST(`${CLUSTER}:${action}`, { params: { path }, body: { reason } })
      }
    >
      {explanations[action]}
      <Visibility hasReason={action !== 'resume'} />
    </ConfirmButton>
  );
}
