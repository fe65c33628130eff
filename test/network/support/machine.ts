/** A test host: a simulator for one machine, with a real container runtime under its simulated Talos API. */
import { readdirSync } from 'node:fs';
import { readBinarySettings } from '../../../src/simulator/binaries/binary-settings';
import { forwardPort } from '../../../src/simulator/link/forward-port';
import { SimulatedDataCenter } from '../../../src/simulator/simulated-data-center';
import { until } from '../../e2e/support/installation';
import { SIMULATOR_TOKEN } from './cloud';
import { daemon, QUORATE, sh } from './hosts';
import { NodeBackend } from './node-backend';
import { writeFile } from './node-files';

const IMAGES = '/run/sandbox/images';
const CONTAINERD = `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
disable_cgroup = true
disable_apparmor = true
disable_hugetlb_controller = true
restrict_oom_score_adj = true
sandbox_image = "images.test/pause:1"
containerd.snapshotter = "${process.env['CONTAINERD_SNAPSHOTTER'] ?? 'native'}"
cni.bin_dir = "/usr/lib/cni"
`;

const cniConfig = (subnet: string): object => ({
  cniVersion: '0.4.0',
  name: 'pods',
  type: 'ptp',
  ipam: { type: 'host-local', subnet, routes: [{ dst: '0.0.0.0/0' }] },
});

export async function startMachine(dir: string, podSubnet: string): Promise<void> {
  writeFile('/etc/cni/net.d/pods.conf', cniConfig(podSubnet));
  daemon(['containerd', '--config', writeFile('/etc/containerd.toml', CONTAINERD)], `${dir}/containerd.log`);
  await until('containerd answers', 120_000, () => sh('ctr version'));
  for (const image of readdirSync(IMAGES)) {
    await sh(`ctr -n k8s.io images import --no-unpack ${IMAGES}/${image}`);
  }
  const simulator = new SimulatedDataCenter({
    stateDir: '/var/lib/simulator',
    token: SIMULATOR_TOKEN,
    etcd: 'real',
    link: true,
    latencyMs: 100,
    discoveryUrl: `http://${QUORATE}:8099/`,
    binaries: readBinarySettings({
      ...process.env,
      KUBERNETES_DOWNLOAD_URL: 'off',
      ETCD_DOWNLOAD_URL: 'off',
    }),
    backendFor: (machine) => new NodeBackend(machine, dir),
    log: (line) => process.stdout.write(`${new Date().toISOString()} ${line}\n`),
  });
  await simulator.start();
  await forwardPort(
    { path: `${dir}/control.sock` },
    { host: '127.0.0.1', port: Number(new URL(simulator.url).port) },
  );
}
