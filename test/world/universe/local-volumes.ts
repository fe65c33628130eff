import type { LocalVolume } from '../../../src/domain/storage/local-volumes';
import type { Machine } from './machine';

/** Every other worker with a data disk holds a claimed volume, and every fourth one without. */
export const volumesOn = ({ id, hasDataDisk, config }: Machine): LocalVolume[] =>
  config?.role === 'worker' && parseInt(id.slice(-1), 16) % (hasDataDisk ? 2 : 4) === 0
    ? [{ name: `pv-${id}`, node: config.hostname, claim: 'default/data' }]
    : [];

export const holdsData = (machine: Machine): boolean => machine.hasDataDisk || volumesOn(machine).length > 0;
