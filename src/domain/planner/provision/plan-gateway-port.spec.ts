import { aCluster, T0 } from '../../../../test/support/a-cluster';
import { planCluster } from '../plan-cluster';

test.each([
  [{ needsGatewayPort: true }, 'AssignGatewayPort'],
  [{}, 'ApplyConfig'],
] as const)('a changed config waits for the gateway port: %j plans only %s', (port, expected) => {
  const cluster = aCluster(1)
    .with({ bootstrappedAt: T0, wasReady: true, ...port })
    .machine('a', 'ready', { desiredConfigHash: 'new' });
  expect(planCluster(cluster.build()).steps.map(({ type }) => type)).toEqual([expected]);
});
