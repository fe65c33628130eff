import { quotaChangeOf } from './quota-change';

test('a change has the edited limits, resets the emptied ones and omits the others', () => {
  const amounts = { clusters: 2, machines: 5, tokens: 7, serviceAddresses: 1 };
  const before = { ...amounts, sizes: { xs: 2, s: 1, m: null }, classes: { small: 3, large: 1 } };
  const after = { ...amounts, tokens: 0, sizes: { xs: 2, m: null, '*': null }, classes: { small: 4 } };
  expect(quotaChangeOf(before, after)).toEqual({
    tokens: 0,
    sizes: { s: 'default', '*': null },
    classes: { small: 4, large: 'default' },
  });
});
