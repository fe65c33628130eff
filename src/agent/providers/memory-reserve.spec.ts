import { Reader } from '../sdk/agent-settings';
import { memoryForGuests, readMemoryReserve } from './memory-reserve';

const GIB = 2 ** 30;

it.each([
  ['', 90],
  ['25%', 75],
  ['0%', 100],
  ['16.5GiB', 83.5],
  ['200GiB', 0],
  ['pve1=24GiB,50%', 76],
  ['pve2=24GiB, 50%', 50],
  ['pve2=24GiB', 90],
])('with the reserve "%s", the host pve1 of 100 GiB has %d GiB for guests', (RESERVE, gib) => {
  const reader = new Reader({ RESERVE });
  const reserve = readMemoryReserve(reader, 'RESERVE', { hasHosts: true });
  expect([memoryForGuests(100 * GIB, reserve, 'pve1') / GIB, reader.problems]).toEqual([gib, []]);
});

it.each([
  ['16', true],
  ['16GB', true],
  ['101%', true],
  ['-1GiB', true],
  ['10%,20%', true],
  ['pve1=1GiB,pve1=2GiB', true],
  ['pve1=1GiB', false],
])('the reserve %s is refused (with several hosts: %s)', (RESERVE, hasHosts) => {
  const reader = new Reader({ RESERVE });
  readMemoryReserve(reader, 'RESERVE', { hasHosts });
  expect(reader.problems).toEqual([expect.stringContaining('RESERVE must be an amount such as 10%')]);
});
