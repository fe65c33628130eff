import { isHeldByFreeze } from './check-freeze';

test.each([
  { role: 'admin', access: { resource: 'template', verb: 'sync' }, isHeld: true },
  { role: 'operator', access: { resource: 'cluster', verb: 'delete' }, isHeld: true },
  { role: 'support-operator', access: { resource: 'cluster', verb: 'pause' }, isHeld: true },
  { role: 'operator', access: { resource: 'template', verb: 'preview' }, isHeld: false },
  { role: 'operator', access: { resource: 'kubeconfig', verb: 'create' }, isHeld: false },
  { role: 'admin', access: { resource: 'token', verb: 'create' }, isHeld: true },
  { role: 'admin', access: { resource: 'token', verb: 'delete' }, isHeld: false },
  { role: 'admin', access: { resource: 'support-session', verb: 'end' }, isHeld: false },
  { role: 'platform-admin', access: { resource: 'cluster-machine', verb: 'force-end' }, isHeld: false },
] as const)(
  'a freeze blocks $role from $access.resource $access.verb: $isHeld',
  ({ role, access, isHeld }) => {
    expect(isHeldByFreeze(role, access)).toBe(isHeld);
  },
);
