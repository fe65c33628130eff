/** A tenant's pods on two workers, as `quorate cluster check` sees them. These steps continue network.spec.ts. */
import { readFileSync } from 'node:fs';
import { AGENTS_MANIFEST } from '../../src/domain/konnectivity/agent-manifests';
import { NODE_LOCAL_API } from '../../src/domain/konnectivity/node-proxy';
import type { Cluster } from './support/cluster';
import { eventually } from './support/eventually';
import { writeFile } from './support/node-files';
import type { Platform } from './support/platform';

const CHECKS = ['dns', 'kubernetes-service', 'worker-traffic', 'logs', 'exec'];
const POD_CA = '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt';
const AGENTS = 'get pods -n kube-system -l k8s-app=konnectivity-agent -o name';

const results = (failures: Record<string, RegExp> = {}): object[] =>
  CHECKS.map((name) =>
    name in failures
      ? { name, status: 'failed', cause: expect.stringMatching(failures[name] as RegExp) }
      : { name, status: 'passed' },
  );

const expectPass = (cluster: Cluster): Promise<void> =>
  eventually(() => expect(cluster.check()).resolves.toMatchObject({ exitCode: 0, checks: results() }));

const rolledOut = (cluster: Cluster, daemonSet: string): Promise<void> =>
  eventually(() => cluster.kubectl(`rollout status -n kube-system daemonset/${daemonSet}`));

const expectVerifiedToken = (cluster: Cluster): Promise<void> =>
  eventually(() => expect(cluster.verifyTokenByItsIssuer()).resolves.toBe(true));

export function describeWorkloadPath(cluster: Cluster, platform: () => Platform): void {
  const { worker, neighbour } = cluster;

  test('with two workers behind one NAT, one without IPv6 on loopback, the check passes and cleans up', async () => {
    await neighbour.sh('echo 1 > /proc/sys/net/ipv6/conf/lo/disable_ipv6');
    await worker.shareNat(neighbour);
    await cluster.addNeighbour();
    await eventually(async () => expect((await cluster.kubectl(AGENTS)).split('\n')).toHaveLength(2));
    await rolledOut(cluster, 'konnectivity-agent');
    await rolledOut(cluster, 'coredns-local');
    await expectPass(cluster);
    await eventually(() => expect(cluster.kubectl('get jobs,pods -o name')).resolves.toBe('pod/app'));
  });

  test("a pod follows its token's issuer to the key, and verifies the token", () =>
    expectVerifiedToken(cluster));

  test('during a CA rotation no kubelet is rejected and no Node goes NotReady, and then the check passes', async () => {
    const state = (): Promise<string[]> =>
      Promise.all([
        cluster.kubectl('get nodes -o jsonpath={..conditions[?(@.type=="Ready")].lastTransitionTime}'),
        cluster.kubectl(AGENTS),
      ]);
    const before = await state();
    const oldCa = await cluster.exec(`cat ${POD_CA}`);
    await platform().cli('cluster', 'rotate-ca', cluster.name, '--reason', 'test', '--yes', '--wait');
    await cluster.logIn();
    await expectPass(cluster);
    expect(await state()).toEqual(before);
    // Like a client that read its CA before the rotation, curl fails if it refuses the server's certificate.
    await cluster.exec(
      `echo '${oldCa}' > /old.crt; curl -sS -m 10 --cacert /old.crt https://$KUBERNETES_SERVICE_HOST/version`,
    );
    const logs = [worker, neighbour].map(({ dir }) => readFileSync(`${dir}/kubelet.log`, 'utf8'));
    expect(logs.join('').match(/.*(lease|node status).*Unauthorized.*/gi) ?? []).toEqual([]);
  });
}

export function describeBrokenPaths(cluster: Cluster, platform: () => Platform): void {
  const { worker, neighbour } = cluster;

  test('a pod that started before the rotation still follows the issuer', () => expectVerifiedToken(cluster));

  test('behind two NATs DNS works, and the check explains why the workers cannot reach each other', async () => {
    await rolledOut(cluster, 'coredns-local');
    await worker.shareNat(neighbour, false);
    expect(await cluster.check()).toMatchObject({
      exitCode: 1,
      checks: results({ 'worker-traffic': /two different NATs.*UDP 51820/ }),
    });
    // One query in three would do for the check, but a tenant's pods need them all.
    await cluster.exec(
      'for i in $(seq 20); do timeout 3 nslookup -type=a app.default.svc.cluster.local; done',
    );
    await worker.shareNat(neighbour);
  });

  test('with the route in the main table, the check fails and names the kubernetes Service', async () => {
    const route = `local ${NODE_LOCAL_API.IPv4}/32 dev lo`;
    const initContainers = [{ name: 'routes', command: ['sh', '-ec', `ip route replace ${route}`] }];
    const patch = { spec: { template: { spec: { initContainers } } } };
    await cluster.kubectl(
      `patch -n kube-system daemonset/konnectivity-agent --patch-file=${writeFile('/run/tmp/patch.json', patch)}`,
    );
    await rolledOut(cluster, 'konnectivity-agent');
    await Promise.all([worker, neighbour].map((host) => host.sh(`ip route del ${route} table local`)));
    const { exitCode, checks } = await cluster.check();
    expect(exitCode).toBe(1);
    expect(checks).toContainEqual({
      name: 'kubernetes-service',
      status: 'failed',
      message: expect.stringContaining('no answer from the kubernetes Service'),
      cause: expect.stringContaining('node-local route'),
    });
  });

  test('a cluster that still has that route is fixed without a reboot', async () => {
    // A machine has a new key after each boot.
    const keys = (): Promise<string[]> =>
      Promise.all(
        [cluster.controlPlane, worker, neighbour].map((host) => host.sh('wg show siderolink public-key')),
      );
    const before = await keys();
    await platform().installation.sql(
      `UPDATE clusters SET manifests = jsonb_set(manifests, ARRAY[$2, 'hash'], '"older"') WHERE name = $1`,
      [cluster.name, AGENTS_MANIFEST],
    );
    await platform().installation.sql('UPDATE reconcile_keys SET due_at = now()');
    await expectPass(cluster);
    expect(await keys()).toEqual(before);
  });
}
