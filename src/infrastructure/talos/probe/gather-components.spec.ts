import { backOffOf } from './gather-components';

test.each([
  ['back-off 40s restarting failed container=kube-scheduler', 40],
  ['back-off 2m40s restarting failed container=kube-scheduler', 160],
  ['Back-off pulling image "kube-scheduler"', undefined],
])('the message %j gives a back-off of %s seconds', (message, seconds) => {
  expect(backOffOf(message).backOffSeconds).toBe(seconds);
});
