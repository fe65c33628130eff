import { api } from '../../api/client';
import type { ButtonChoices } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { useCluster } from '../clusters/cluster-context';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}/maintenance';
const ACTIONS = {
  start: { label: 'Start now', text: 'Machines may restart at once, outside the maintenance window.' },
  postpone: { label: 'Postpone', text: 'The upgrade moves back by a week. It can be postponed only once.' },
  release: {
    label: 'Release',
    text: 'The change has failed on an earlier cluster, and may fail here too. This cluster still waits for its window.',
  },
} as const;

export function MaintenanceButton({ action, ...button }: ButtonChoices & { action: keyof typeof ACTIONS }) {
  const { tenant, cluster } = useCluster();
  const { label, text } = ACTIONS[action];
  return (
    <ConfirmButton
      {...button}
      title={`${label}: ${cluster}`}
      label={label}
      act={() => api.POST(`${PATH}:${action}`, { params: { path: { tenant, cluster } } })}
    >
      <p>{text}</p>
    </ConfirmButton>
  );
}
