import { later, T0 } from '../../../test/support/a-cluster';
import { ASSIGN_AGAIN_MS, firstFreePort, needsGatewayPort } from './gateway-ports';

const range = { first: 10, last: 12 };

test.each([
  [{}, true],
  [{ gatewayPort: 12 }, false],
  [{ gatewayPort: 13 }, true],
  [{ gatewayPortTriedAt: later(1 - ASSIGN_AGAIN_MS) }, false],
  [{ gatewayPortTriedAt: later(-ASSIGN_AGAIN_MS) }, true],
])('%j needs a port: %s', (cluster, expected) => {
  expect(needsGatewayPort(cluster, range, T0)).toBe(expected);
});

test('a freed port is used again, and a full range gives none', () => {
  expect(firstFreePort(range, new Set([10, 12]))).toBe(11);
  expect(firstFreePort(range, new Set([10, 11, 12]))).toBeUndefined();
});
