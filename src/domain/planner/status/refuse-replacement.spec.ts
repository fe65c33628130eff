import { refuseSecondReplacement, type Replacements } from './refuse-replacement';

const CLUSTER = { name: 'demo', deleteRequestedAt: null, stuck: [] };
const machineOf = (id: string, role: string): Replacements['asked'][number] => ({
  id,
  name: id,
  role,
  state: 'Running',
  ready: true,
});
const PENDING = 'REPLACEMENT_PENDING';

test.each<[string, string, string | undefined, Partial<Replacements>]>([
  ['control-plane', 'a worker', undefined, { asked: [machineOf('old', 'worker')] }],
  ['control-plane', 'a worker that is gone', undefined, {}],
  ['control-plane', 'a member', PENDING, { asked: [machineOf('old', 'control-plane')] }],
  ['control-plane', 'a member that is gone', PENDING, { replacedMembers: ['old'] }],
  ['worker', 'a worker', PENDING, { asked: [machineOf('old', 'worker')] }],
  ['worker', 'a worker that is gone', PENDING, {}],
])('the replacement of a %s machine beside that of %s has the refusal %s', (role, _, code, given) => {
  const replacements = {
    running: [{ id: 'first', machineId: 'old' }],
    asked: [],
    replacedMembers: [],
    ...given,
  };
  expect(refuseSecondReplacement(CLUSTER, machineOf('next', role), replacements)?.code).toBe(code);
});
