import { Checkbox } from '@mantine/core';
import { useCluster } from '../../clusters/cluster-context';
import { minorName, readField, writeField } from '../template-text';
import { inCluster, type SettingProps } from './setting-fields';

const PARTS = [
  ['talos', 'Talos'],
  ['kubernetes', 'Kubernetes'],
] as const;

/** A template gets automatic patches by naming a minor version. Turning them off names the cluster's exact one. */
export function PatchFields({ text, setText, fault }: SettingProps) {
  const { found } = useCluster();
  return PARTS.map(([part, name]) => {
    const place = inCluster(part, 'version');
    const exact = `v${found[`${part}Version`]}`;
    const minor = minorName(exact);
    return (
      <Checkbox
        key={part}
        label={`Patch ${name} automatically`}
        description={`The cluster gets new patch releases of ${minor} in its maintenance window, and never another minor version.`}
        checked={readField(text, place) === minor}
        onChange={({ target }) => setText(writeField(text, place, target.checked ? minor : exact))}
        error={fault(`Cluster.${part}`)}
      />
    );
  });
}
