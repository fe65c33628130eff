import { AgentLog } from './agent-log';
import type { BaseProvider, InventoryMachine, PowerState, Work } from './infra-provider';
import { finishInstallations, stopForRejoin } from './installations';

const { signal } = new AbortController();

test.each<PowerState>(['running', 'absent', 'unknown'])(
  'a machine that is %s after its stop gets no fresh secret',
  async (state) => {
    const provider = {
      installation: { stop: async () => undefined },
      powerControl: { state: async () => state },
    };
    const work = { request: { id: 'request', machineRef: 'vm' }, signal } as Work;
    await expect(stopForRejoin(provider as unknown as BaseProvider, work)).rejects.toThrow(`is ${state}`);
  },
);

test('a machine whose install media cannot be removed does not hold up the others', async () => {
  const finished: string[] = [];
  const finish = async ({ machineRef }: InventoryMachine): Promise<void> => {
    if (machineRef === 'locked') {
      throw new Error('the VM is locked');
    }
    finished.push(machineRef);
  };
  const machines = [{ machineRef: 'locked' }, { machineRef: 'other' }] as InventoryMachine[];
  const log = new AgentLog(() => undefined);
  await finishInstallations({ installation: { finish } } as unknown as BaseProvider, machines, log, signal);
  expect(finished).toEqual(['other']);
});
