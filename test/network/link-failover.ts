/** The active link replica dies or freezes under running workloads. */
import type { Cluster } from './support/cluster';
import { eventually } from './support/eventually';
import { startReplicas, type Replica } from './support/link-replicas';
import type { Platform } from './support/platform';

const reachApiServer = ({ worker }: Cluster): Promise<string> =>
  worker.sh(
    'for _ in $(seq 60); do curl -sk -m 1 -o /dev/null https://127.0.0.1:7445/ && exit; sleep 0.5; done; exit 1',
  );

export function describeLinkFailover(clusters: readonly Cluster[], platform: () => Platform): void {
  let replicas: readonly Replica[];
  const states = () => Promise.all(replicas.map((replica) => replica.state()));
  const expectPair = () =>
    eventually(async () => expect((await states()).sort()).toEqual(['active', 'standby']));
  const pods = () =>
    Promise.all(
      clusters.map((cluster) =>
        cluster.kubectl('get pod app -o jsonpath={.metadata.uid}{.metadata.deletionTimestamp}'),
      ),
    );

  beforeAll(async () => {
    await platform().killRole('link');
    replicas = await startReplicas(platform());
  });

  test.each(['SIGKILL', 'SIGSTOP'] as const)(
    'after %s of the active replica, workers on UDP and gRPC reach their API servers within 30 s, and keep their pods',
    async (signal) => {
      await expectPair();
      await eventually(() => Promise.all(clusters.map(reachApiServer)));
      await eventually(pods);
      const before = await pods();
      const failed = replicas[(await states()).indexOf('active')] as Replica;
      const standby = replicas.find((replica) => replica !== failed) as Replica;

      const failedAt = performance.now();
      failed.process?.kill(signal);
      const seconds = await Promise.all(
        clusters.map((cluster) => reachApiServer(cluster).then(() => (performance.now() - failedAt) / 1000)),
      );
      const sent = await failed.packetsSent();
      process.stderr.write(
        `after ${signal}, the workers were back in ${seconds.map(Math.round).join(' and ')} s\n`,
      );
      expect(Math.max(...seconds)).toBeLessThan(30);
      expect(await standby.state()).toBe('active');
      await eventually(() => expect(pods()).resolves.toEqual(before));

      if (signal === 'SIGKILL') {
        failed.start();
      } else {
        failed.process?.kill('SIGCONT');
      }
      await expectPair();
      expect([await failed.state(), await failed.packetsSent()]).toEqual(['standby', sent]);
    },
  );
}
