/** Says whether a machine has the config and the image that it should have. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { currentRejection } from '../observe/changes/config-status';

export const CONFIG_STATES = ['NotApplied', 'Outdated', 'Failed', 'Verifying', 'Current'] as const;

export interface MachineConfigState {
  readonly name: string;
  readonly config: (typeof CONFIG_STATES)[number];
  readonly wantedImage: { readonly talosVersion: string; readonly schematicId: string | undefined };
  readonly runningImage: {
    readonly talosVersion: string | undefined;
    readonly schematicId: string | undefined;
  };
}

function configStateOf(machine: MachineView): MachineConfigState['config'] {
  if (currentRejection(machine) !== undefined) {
    return 'Failed';
  }
  if (machine.installation !== 'ConfigApplied' || machine.facts?.contact === 'maintenance') {
    return 'NotApplied';
  }
  if (machine.configHash !== machine.desiredConfigHash) {
    return 'Outdated';
  }
  return machine.configChange === undefined ? 'Current' : 'Verifying';
}

/** Lists the tenant's machines, which excludes those of a managed control plane. */
export function listMachineConfigs({ cluster, machines }: ClusterSnapshot): MachineConfigState[] {
  return machines
    .filter(({ role, gone }) => !gone && !(cluster.managed && role === 'control-plane'))
    .map((machine) => {
      // Whatever else answers at the machine's address says nothing about it.
      const facts = machine.facts?.contact === 'foreign' ? undefined : machine.facts;
      return {
        name: machine.hostname,
        config: configStateOf(machine),
        wantedImage: { talosVersion: cluster.spec.talosVersion, schematicId: machine.wantedSchematic },
        runningImage: { talosVersion: facts?.talosVersion, schematicId: facts?.schematicId },
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
}
