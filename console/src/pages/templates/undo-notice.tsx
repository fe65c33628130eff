import { useQuery } from '@tanstack/react-query';
import { describeUndo } from '../../../../src/domain/shared/display-labels';
import { settingsQuery } from '../../api/cluster';
import { useMay } from '../../api/permissions';
import { Notice } from '../../ui/notice';
import { useCluster } from '../clusters/cluster-context';

/** Every form that edits the template says if a file or Terraform will undo the edit. */
export function UndoNotice() {
  const context = useCluster();
  const enabled = useMay(context.tenant, 'template', 'status');
  const { data } = useQuery({ ...settingsQuery(context), enabled, staleTime: 0 });
  if (!data?.syncedFrom) {
    return null;
  }
  const { reason, remedy } = describeUndo(data.syncedFrom);
  return (
    <Notice tone="warn">
      {reason} {remedy}
    </Notice>
  );
}
