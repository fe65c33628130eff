import { chooseName, type NamesInUse, type PersonClaims } from './person';

const DIGEST = '0123456789abcdef';
const SUFFIX = '~0123456789ab';
const dana = 'dana@example.com';
const Dana = 'Dana@example.com';

test.each<[string, Partial<PersonClaims>, Partial<NamesInUse>, string]>([
  ['an address', { address: Dana }, {}, Dana],
  ['a stored address in another case', { address: dana }, { stored: [Dana] }, Dana],
  ['two stored spellings', { address: dana }, { stored: [Dana, dana] }, dana],
  ['a stored sub, and an address since', { address: dana }, { stored: ['u-1'] }, 'u-1'],
  ['no address', {}, {}, 'u-1'],
  [
    "another person's name",
    { address: dana },
    { stored: [dana], others: [{ name: Dana, address: null }] },
    dana + SUFFIX,
  ],
  ["another person's address", { address: dana }, { others: [{ name: 'x', address: Dana }] }, dana + SUFFIX],
  ['a sub that differs from a name in case', {}, { others: [{ name: 'U-1', address: null }] }, 'u-1'],
  ['a sub that looks like an address', { sub: dana }, { stored: [dana] }, `id${SUFFIX}`],
  ['an issuer that names users by address', { sub: dana, subIsAddress: true }, { stored: [dana] }, dana],
  ['a sub that looks generated', { sub: 'id~ffffffffffff' }, {}, `id${SUFFIX}`],
  ['an unreadable sub', { sub: 'dana smith' }, { stored: ['unreadable'] }, `id${SUFFIX}`],
])('the name of a new person with %s', (_, claims, inUse, name) => {
  const person = { issuer: 'corp', sub: 'u-1', address: null, subIsAddress: false, ...claims };
  expect(chooseName(person, { stored: [], others: [], ...inUse }, DIGEST)).toBe(name);
});
