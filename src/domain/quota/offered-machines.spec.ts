import { countMachines, withWanted, type ClassHolding } from './offered-machines';

const HOLDINGS: readonly ClassHolding[] = [
  { className: 'small', cluster: 'shop', set: 'a', wanted: 3, held: 3 },
  { className: 'small', cluster: 'blog', set: 'a', wanted: 2, held: 0 },
  { className: 'large', cluster: 'shop', set: 'b', wanted: 1, held: 1 },
];

test.each([
  { change: 'scaling up', sets: [{ set: 'a', wanted: 5 }], machines: 7 },
  { change: 'scaling down before the machines are destroyed', sets: [{ set: 'a', wanted: 1 }], machines: 5 },
  { change: 'replacing a pool with another', sets: [{ set: 'c', wanted: 3 }], machines: 5 },
  { change: 'replacing a pool with a larger one', sets: [{ set: 'c', wanted: 4 }], machines: 6 },
])('$change counts as $machines machines', ({ sets, machines }) => {
  const after = withWanted(
    HOLDINGS,
    'shop',
    sets.map((set) => ({ ...set, className: 'small' })),
  );
  expect(countMachines(after, 'small')).toBe(machines);
});
