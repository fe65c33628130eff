import { useCallback } from 'react';
import { useCluster } from '../../clusters/cluster-context';
import { poolNames } from '../template-text';
import { ClassField, NodeFields } from '../worker-fields';
import { EditSetting } from './edit-setting';
import type { SettingProps } from './setting-fields';

/** Edits a pool's machine class, and the labels and taints of its Nodes. */
export function EditPool({ name, refused }: { name: string; refused: string | undefined }) {
  const { tenant } = useCluster();
  const fields = useCallback(
    (props: SettingProps) => {
      const index = poolNames(props.text).indexOf(name);
      const error = props.fault(`Workers[${name}].machineClass`);
      return (
        <>
          <ClassField {...props} tenant={tenant} set={{ kind: 'Workers', index }} error={error} />
          <NodeFields {...props} index={index} name={name} />
        </>
      );
    },
    [tenant, name],
  );
  return <EditSetting look="row" title={`Pool ${name}`} fields={fields} refused={refused} />;
}
