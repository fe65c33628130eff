/** A revocation, while a real kubelet serves streams through the gateway. These steps continue network.spec.ts. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import type { Cluster } from './support/cluster';
import { run } from './support/hosts';
import { writeFile } from './support/node-files';
import type { Platform } from './support/platform';

const FORWARDED_PORT = 18_443;

/** Returns once kubectl has printed something. */
async function stream(kubeconfig: string, ...args: string[]): Promise<ChildProcessWithoutNullStreams> {
  const child = spawn('kubectl', [`--kubeconfig=${kubeconfig}`, '--cache-dir=/run/tmp/kubectl', ...args]);
  await once(child.stdout, 'data');
  return child;
}

export function describeRevocation(cluster: Cluster, platform: () => Platform): void {
  test('ends exec, logs and port-forward, which worked until then', async () => {
    const token = (await platform().cli('token', 'create', 'leaver', '--role', 'admin')).trim();
    const { body } = await platform().installation.api(
      `/tenants/demo/clusters/${cluster.name}/kubeconfig`,
      { method: 'POST', body: '{}' },
      token,
    );
    const kubeconfig = writeFile('/run/tmp/leaver.kubeconfig', (body as { kubeconfig: string }).kubeconfig);
    const streams = await Promise.all([
      stream(kubeconfig, 'exec', '-i', 'app', '--', 'sh', '-c', 'echo open; cat'),
      stream(kubeconfig, 'logs', '--follow', 'app'),
      stream(kubeconfig, 'port-forward', 'app', `${FORWARDED_PORT}:8443`),
    ]);
    const forwarded = `https://127.0.0.1:${FORWARDED_PORT}/apis/example.test/v1`;
    expect(await run(['curl', '-sSk', '--noproxy', '*', forwarded])).toContain('APIResourceList');
    expect(streams.map(({ exitCode }) => exitCode)).toEqual([null, null, null]);
    const ends = Promise.all(streams.map((child) => once(child, 'exit')));

    await platform().cli('token', 'revoke', 'leaver');
    const revokedAt = performance.now();

    await ends;
    process.stderr.write(
      `Exec, logs and port-forward ended after ${(performance.now() - revokedAt).toFixed(0)} ms.\n`,
    );
    expect(await cluster.exec('echo still here')).toBe('still here');
  });
}
