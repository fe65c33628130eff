/** The control for each remedy that the server can advise. */
import type { ReactElement } from 'react';
import { api, type Schemas } from '../../api/client';
import { plainRefusal } from '../../api/console-help';
import { ActionLink, RequestButton } from '../../ui/forms/action-button';
import { MaintenanceButton } from '../maintenance/maintenance-button';
import { RetryButton } from '../upgrades/retry-button';
import { useCluster } from './cluster-context';
import { ForceEnd } from './machines/force-end';
import { MachineButton, type Act } from './machines/machine-menu';

export type Remedy = Schemas['Advice']['remedies'][number];

const RESUME = '/api/v1/tenants/{tenant}/clusters/{cluster}/upgrade:resume';

export function RemedyButton({ kind, machine, refused: reason }: Remedy): ReactElement | null {
  const { tenant, cluster } = useCluster();
  const refused = reason === null ? undefined : plainRefusal(reason);
  const tab = (name: string): string => `/t/${tenant}/clusters/${cluster}/${name}`;
  const link = (to: string, text: string): ReactElement => (
    <ActionLink look="section" refused={refused} to={to}>
      {text}
    </ActionLink>
  );
  const chooseMachine = link(tab('machines'), 'Choose a machine');
  const onMachine = (action: Act): ReactElement =>
    machine === null ? chooseMachine : <MachineButton {...{ machine, action, refused }} />;
  const controls: Readonly<Record<Remedy['kind'], ReactElement | null>> = {
    'edit-template': link(tab('config'), 'Edit the template'),
    'choose-version': link(tab('upgrades'), 'Choose a version'),
    restore: link(tab('backups'), 'Choose a backup'),
    'read-kernel-log': link(`/t/${tenant}/machines/${machine ?? ''}`, 'Read the kernel log'),
    retry: <RetryButton look="section" refused={refused} />,
    'resume-rollout': (
      <RequestButton
        look="section"
        refused={refused}
        act={() => api.POST(RESUME, { params: { path: { tenant, cluster } } })}
      >
        Resume the rollout
      </RequestButton>
    ),
    'start-window': <MaintenanceButton action="start" look="section" refused={refused} />,
    'force-delete':
      machine === null ? chooseMachine : <ForceEnd {...{ tenant, cluster, machine, refused }} />,
    replace: onMachine('remediate'),
    unprotect: onMachine('unkeep'),
    unlock: onMachine('unlock'),
    // The cluster's frame has these two on every tab.
    resume: null,
    'cancel-restore': null,
  };
  return controls[kind];
}
