import { later, T0 } from '../../../test/support/a-cluster';
import { failsWithConfig } from './fails-with-config';

const member = (unhealthySince?: Date) => ({
  history: { memberId: 'a', unhealthySince },
  configAppliedAt: later(1_000),
});

const crashed = (crashes: number) => ({
  history: { runs: { 'kube-controller-manager': { changedAt: T0, crashes } } },
});

test.each([
  ['one crash of a controller manager', [crashed(1)], false],
  ['two crashes of a controller manager', [crashed(2)], true],
  ['no members', [], false],
  ['a member that has been unhealthy since before its config', [member(T0)], true],
  ['such a member beside a healthy one', [member(T0), member()], false],
  ['a member that failed later', [member(later(2_000))], false],
])('whether a control plane with %s fails with its config', (_, machines, expected) => {
  expect(failsWithConfig(machines)).toBe(expected);
});
