import { hasSpareRoom } from './spare-room';

const shape = (memoryBytes: number) => ({ cpus: 1, memoryBytes, diskBytes: 1 });
const host = (available: number) => [{ name: '', memory: { id: 'm', total: 64, promised: 0, available } }];

test.each([
  ['fits beside a repair', 4, 2, false, true],
  ['would take the last room', 3, 2, false, false],
  ["would take the room of a larger machine's repair", 9, 8, false, false],
  ['would take the room of a machine that the report lacks', 4, 2, true, false],
])("an upgrade's machine that %s: %d available", (_, available, other, isUnreported, expected) => {
  expect(hasSpareRoom(host(available), [{ shape: shape(other), isUnreported }], shape(2))).toBe(expected);
});
