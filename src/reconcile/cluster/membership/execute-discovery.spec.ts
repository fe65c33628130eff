import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { step } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import type { Affiliate } from '../../ports/discovery';
import type { Lease } from '../../runtime/lease';
import type { MachineRow } from '../cluster-rows';
import { executeStep } from '../execute-step';
import { deleteFormerRecords } from './execute-discovery';

const machine = (hostname: string, facts: MachineFacts, history = {}): MachineRow =>
  aMachineRow(hostname, { facts, history });
const record = (id: string, hostname: string): Affiliate => ({ id, nodeId: id, hostname });

/** Returns the IDs of the records that are deleted before `wiped` gets its config. */
async function deletedFor(wiped: MachineRow, other: MachineRow, list: () => Promise<Affiliate[]>) {
  const deleted: string[] = [];
  const tools = stepTools({ discovery: { list, delete: async (_cluster, id) => void deleted.push(id) } });
  const rows = clusterRows({ machines: [wiped, other] });
  await deleteFormerRecords(tools, rows, wiped);
  return deleted;
}

const maintenance = { contact: 'maintenance' } as const;
const renamed = { hostname: 'shared' };

test.each([
  [
    'the record with its hostname is deleted',
    machine('a', maintenance),
    machine('b', { contact: 'unreachable' }),
    [record('old-a', 'a'), record('new-b', 'b')],
    ['old-a'],
  ],
  [
    "another machine's record with the same patched hostname is kept",
    machine('a', maintenance, renamed),
    machine('b', { contact: 'configured', nodeId: 'new-b' }, renamed),
    [record('old-a', 'shared'), record('new-b', 'shared')],
    ['old-a'],
  ],
  [
    'a record that an unreachable machine may own is kept',
    machine('a', maintenance, renamed),
    machine('b', { contact: 'unreachable' }, renamed),
    [record('either', 'shared')],
    [],
  ],
])('before a wiped machine gets its config, %s', async (_what, wiped, other, records, deleted) => {
  expect(await deletedFor(wiped, other, async () => records)).toEqual(deleted);
});

test('an unavailable discovery service does not hold back the config of a wiped machine', async () => {
  const down = () => Promise.reject(new DomainError('unavailable', 'DISCOVERY_UNAVAILABLE', 'down'));
  expect(await deletedFor(machine('a', maintenance), machine('b', maintenance), down)).toEqual([]);
});

test.each([
  [
    'that left its record',
    [record('id-a', 'a'), record('id-b', 'b')],
    ['id-a'],
    ['a: removed its discovery record'],
  ],
  ['that withdrew its record', [record('id-b', 'b')], [], []],
])('the removal of a machine %s reports only what it deleted', async (_what, records, deleted, messages) => {
  const seen = { deleted: [] as string[], messages: [] as string[] };
  const tools = stepTools({
    discovery: { list: async () => records, delete: async (_cluster, id) => void seen.deleted.push(id) },
    store: { recordEvent: async (_lease, { message }) => void seen.messages.push(message) },
  });
  const rows = clusterRows({ machines: [machine('a', { contact: 'unreachable', nodeId: 'id-a' })] });
  await executeStep(tools, step('RemoveTraces', 'a', '', { machineId: 'a' }), rows, {} as Lease);
  expect(seen).toEqual({ deleted, messages });
});
