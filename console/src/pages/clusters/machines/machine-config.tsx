/** Whether one of the tenant's machines has its config. */
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../../api/client';
import { machineConfigsQuery } from '../../../api/cluster';
import { Known } from '../../../ui/known';
import { State, type Tone } from '../../../ui/state';
import { useCluster } from '../cluster-context';

type MachineConfig = Schemas['MachineConfig'];

const TONES: Readonly<Record<MachineConfig['config'], Tone>> = {
  NotApplied: 'idle',
  Outdated: 'warn',
  Failed: 'bad',
  Verifying: 'busy',
  Current: 'ok',
};

/** Undefined for a machine of a managed control plane, and for one that its provider has yet to create. */
export const useMachineConfig = (name: string): MachineConfig | undefined =>
  useQuery(machineConfigsQuery(useCluster())).data?.machines.find((one) => one.name === name);

export function ConfigState({ machine }: { machine: string }) {
  return (
    <Known inline of={useQuery(machineConfigsQuery(useCluster()))}>
      {({ machines }) => {
        const config = machines.find(({ name }) => name === machine)?.config;
        return config === undefined ? '–' : <State state={config} tone={TONES[config]} />;
      }}
    </Known>
  );
}
