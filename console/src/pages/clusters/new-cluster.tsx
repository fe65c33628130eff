import { Button } from '@mantine/core';
import { Link } from 'react-router';
import { useOptimisticRefusals } from '../../api/permissions';
import { ActionButton } from '../../ui/forms/action-button';
import { IconPlus } from '../../ui/icons';

export function NewCluster({ tenant }: { tenant: string }) {
  const refused = useOptimisticRefusals(tenant)('cluster', 'create');
  const icon = <IconPlus size={16} aria-hidden />;
  return refused === undefined ? (
    <Button component={Link} to={`/t/${tenant}/new-cluster`} leftSection={icon}>
      New cluster
    </Button>
  ) : (
    <ActionButton refused={refused} leftSection={icon}>
      New cluster
    </ActionButton>
  );
}
