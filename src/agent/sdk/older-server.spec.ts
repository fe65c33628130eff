import { status } from '@grpc/grpc-js';
import type { ReportInventoryRequest } from '../../generated/proto/quorate/provider/v1/provider';
import { AgentLog } from './agent-log';
import type { PowerControl } from './infra-provider';
import { PowerOperations } from './power-operations';
import { reportInventory } from './report-inventory';
import { toMachine } from './run-work';

const { signal } = new AbortController();
const refusal = (code: status): Error => Object.assign(new Error('refused'), { code });

it('waits a minute when the server has no power operations', async () => {
  const session = { call: () => Promise.reject(refusal(status.UNIMPLEMENTED)) };
  const power = new PowerOperations({} as PowerControl, session, new AgentLog(() => undefined), signal);
  expect(await power.poll(1, signal)).toBe(60_000);
});

it('omits machines without an address when the server rejects them', async () => {
  const accepted: string[] = [];
  const call = async (_method: unknown, request: unknown): Promise<never> => {
    const { machines } = request as ReportInventoryRequest;
    if (machines.some(({ addresses }) => addresses.length === 0)) {
      throw refusal(status.INVALID_ARGUMENT);
    }
    accepted.push(...machines.map(({ machineRef }) => machineRef));
    return { warnings: [] } as never;
  };
  const machines = [[], ['10.0.0.1']].map((addresses, n) =>
    toMachine({ machineRef: `vm-${n}`, machineId: '', addresses }),
  );
  await reportInventory({ call }, machines, 0, { timeoutMs: 1, signal });
  expect(accepted).toEqual(['vm-1']);
});
