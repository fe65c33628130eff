import type { MachineFacts } from './machine-facts';
import { refuseImpostor } from './refuse-impostor';

const ID = '00112233-4455-6677-8899-aabbccddeeff';

test.each([
  ['itself', ID, 'configured'],
  ['itself, in capitals', ID.toUpperCase(), 'configured'],
  ['itself, by the older byte order', '33221100-5544-7766-8899-aabbccddeeff', 'configured'],
  ['one that does not tell', undefined, 'configured'],
  ['another machine', '99999999-4455-6677-8899-aabbccddeeff', 'unreachable'],
])('at its address answers %s', (_, uuid, contact) => {
  const facts: MachineFacts = { contact: 'configured', ready: true, ...(uuid !== undefined && { uuid }) };
  expect(refuseImpostor(ID, facts).contact).toBe(contact);
});

test('ignores facts reported by another machine', () => {
  const facts: MachineFacts = { contact: 'maintenance', talosVersion: '1.13.9', uuid: 'other' };
  expect(refuseImpostor(ID, facts)).toEqual({
    contact: 'unreachable',
    answeredBy: 'other',
    error: 'machine other has this address',
  });
});
