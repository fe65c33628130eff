import { useOptimisticRefusals } from '../../api/permissions';
import { ActionLink } from '../../ui/forms/action-button';
import { IconPlus } from '../../ui/icons';

export const NewCluster = ({ tenant }: { tenant: string }) => (
  <ActionLink
    to={`/t/${tenant}/new-cluster`}
    refused={useOptimisticRefusals(tenant)('cluster', 'create')}
    leftSection={<IconPlus size={16} aria-hidden />}
  >
    New cluster
  </ActionLink>
);
