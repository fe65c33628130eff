import type { LocalVolume } from '../../../src/domain/storage/local-volumes';
import type { Machine } from './machine';

/** Every other worker with a data disk holds a claimed volume, and every fourth one without. */
export const volumesOn = ({
  id,
  hasDataDisk,
  config,
}: Pick<Machine, 'id' | 'hasDataDisk' | 'config'>): LocalVolume[] =>
  config?.role === 'worker' && parseInt(id.slice(-1), 16) % (hasDataDisk ? 2 : 4) === 0
    ? [{ name: `pv-${id}`, node: config.hostname, claim: 'default/data' }]
    : [];

/** A PersistentVolume and its claim outlast the wipe of their machine, and are listed for as long as its Node exists. */
export const listedVolumesOf = ({ id, hasDataDisk, config, wipedConfig }: Machine): LocalVolume[] =>
  volumesOn({ id, hasDataDisk, config: config ?? wipedConfig });

export const holdsData = (machine: Machine): boolean => machine.hasDataDisk || volumesOn(machine).length > 0;
