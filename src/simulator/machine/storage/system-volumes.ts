/** System volumes. From Talos 1.14, a VolumeConfig can move some of them from EPHEMERAL to a dedicated partition. */
import { parseAllDocuments } from 'yaml';

const MOVABLE = ['ETCD', 'CRI', 'KUBELET', 'LOG'];

export interface SystemVolume {
  readonly id: string;
  /** A directory lives on EPHEMERAL and has no location. */
  readonly spec: {
    readonly phase: 'ready';
    readonly type: 'partition' | 'directory';
    readonly location?: string;
  };
}

export function systemVolumes(configText = ''): SystemVolume[] {
  const dedicated = parseAllDocuments(configText.includes('VolumeConfig') ? configText : '')
    .filter((document) => document.get('kind') === 'VolumeConfig' && document.has('provisioning'))
    .map((document) => document.get('name'));
  return ['META', 'STATE', 'EPHEMERAL', ...MOVABLE].map((id, index) => ({
    id,
    spec:
      MOVABLE.includes(id) && !dedicated.includes(id)
        ? { phase: 'ready', type: 'directory' }
        : { phase: 'ready', type: 'partition', location: `/dev/vda${index + 3}` },
  }));
}
