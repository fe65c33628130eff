import { ACCESS_MATRIX } from '../access/access-matrix';
import { READ_ACTIONS } from './audit-reads';

test('of what a support session may do without elevation, only getting a talosconfig counts as a change', () => {
  const actions = ACCESS_MATRIX.filter(({ reach }) => 'support-viewer' in reach).map(
    ({ resource, verb }) => `support.${resource}.${verb}`,
  );
  expect(actions.filter((action) => !READ_ACTIONS.includes(action))).toEqual([
    'support.support-talosconfig.create',
  ]);
});

test.each([
  ['talos-api.Dmesg', true],
  ['talos-api.Reboot', false],
  ['talos-api.EtcdSnapshot', false],
  ['support.cluster.pause', false],
  ['backup.download', false],
])('%s is a read: %s', (action, isRead) => {
  expect(READ_ACTIONS.includes(action)).toBe(isRead);
});
