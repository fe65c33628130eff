import { poolRows } from './pool-rows';

test('an empty pool has a row, one that is being removed has no template, and the control plane has none', () => {
  const empty = { name: 'spare', machineClass: 'small', size: 0 };
  const leaving = { role: 'worker', set: 'old' };
  expect(poolRows([empty], [{ role: 'control-plane', set: 'control-planes' }, leaving])).toEqual([
    { name: 'spare', pool: empty, machines: [] },
    { name: 'old', pool: undefined, machines: [leaving] },
  ]);
});
