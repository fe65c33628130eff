import type { MachineClassRow } from '../machines/machine.repository';
import { usualClass } from './usual-class';

const offered = (
  name: string,
  memoryBytes: number,
  diskBytes: number,
  dataDiskBytes?: number,
): MachineClassRow =>
  ({
    name,
    quota: { limit: 1 },
    shape: { cpus: 2, memoryBytes, diskBytes, dataDiskBytes },
  }) as MachineClassRow;

test.each([
  ['the one with less memory', [offered('other', 8, 10), offered('usual', 4, 20)]],
  ['the one with the smaller disk', [offered('other', 4, 40), offered('usual', 4, 20)]],
  ['the one without a data disk', [offered('other', 2, 10, 5), offered('usual', 4, 20)]],
])('of two offered classes, the usual one is %s', (_, classes) => {
  expect(usualClass(classes)).toBe('usual');
});
