/** An export's files with real talosctl, etcd and kube-apiserver. test/e2e/cluster-export.spec.ts follows all its steps. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { exportInstructions } from '../../src/domain/exports/export-instructions';
import { exportPatches } from '../../src/domain/exports/export-patches';
import { konnectivityManifests } from '../../src/domain/konnectivity/agent-manifests';
import { KONNECTIVITY_MARKER } from '../../src/domain/konnectivity/service-endpoints';
import { parseConfigDocuments } from '../../src/domain/machine-config/config-document';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import { shellBlocks } from '../support/shell-blocks';
import { temporaryDirectory, until } from '../support/simulated-cloud';
import { renewRestoredObjects } from '../../src/reconcile/cluster/manifests/renew-bootstrap-objects';
import { checkConfig } from '../../src/simulator/config/validate-config';
import { keyPairOf } from '../../src/simulator/control-plane/render-component';
import { doc, START_TIMEOUT_MS, TestCluster } from './kubernetes/test-cluster';

const TEMPLATE = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v1.12.6 }
patches:
  - name: dns $(touch injected) ../x
    inline: { cluster: { network: { dnsDomain: shop.test, podSubnets: [10.20.0.0/16] } } }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
patches:
  - name: ttl
    inline: { cluster: { apiServer: { extraArgs: { event-ttl: 2h } } } }
---
kind: Workers
name: spot
machineClass: { name: small, size: 1 }
patches:
  - name: label
    inline: { machine: { nodeLabels: { pool: spot } } }
`;
const KEY = Buffer.alloc(32, 1).toString('base64');
const { dir, remove } = temporaryDirectory();
const source = new TestCluster();
const target = new TestCluster();
afterAll(async () => {
  await Promise.all([source.stop(), target.stop()]);
  remove();
});

/** Writes an export and runs its first step. Returns a reader of the resulting files. */
function generate(
  createdWithTalos: string,
  key: string,
  endpoint: string,
  text = TEMPLATE,
): (file: string) => string {
  const cwd = path.join(dir, randomUUID());
  const { spec } = parseTemplate({ text, files: {}, fileName: 'shop.yaml' });
  const patches = exportPatches({ spec: spec!, createdWithTalos }, '1.12.6', key);
  mkdirSync(path.join(cwd, 'talos'), { recursive: true });
  Object.entries(patches.files).forEach(([file, text]) => writeFileSync(path.join(cwd, file), text));
  const versions = { talosVersion: '1.12.6', kubernetesVersion: '1.34.3' };
  const backup = { clusterName: 'shop', takenAt: new Date(), snapshotFile: 'shop.db', ...versions };
  const [, commands] = shellBlocks(exportInstructions(backup, patches, [], new Date()));
  const validate =
    'for file in controlplane worker worker-spot; do talosctl validate -m metal -c $file.yaml; done';
  const env = { ...process.env, ENDPOINT: endpoint, DISK: '/dev/vda' };
  execFileSync('sh', ['-ec', `${commands}${validate}; test ! -e injected`], { cwd, env, stdio: 'pipe' });
  return (file) => readFileSync(path.join(cwd, file), 'utf8');
}

test("a cluster created with Talos 1.8 keeps its subnets at an IPv6 endpoint, and each machine gets its set's patches", () => {
  const read = generate('1.8.2', KEY, 'https://[2001:db8::1]:6443');
  const network = { dnsDomain: 'shop.test', podSubnets: ['10.20.0.0/16'], serviceSubnets: ['10.96.0.0/12'] };
  expect(
    ['controlplane.yaml', 'worker-spot.yaml'].map((file) => parseConfigDocuments(read(file))),
  ).toMatchObject([
    [
      {
        cluster: { network, secretboxEncryptionSecret: KEY, apiServer: { extraArgs: { 'event-ttl': '2h' } } },
      },
    ],
    [{ cluster: { network }, machine: { nodeLabels: { pool: 'spot' } } }],
  ]);
  expect(read('secrets.yaml')).toContain(`secretboxencryptionsecret: ${KEY}`);
  expect(read('worker.yaml')).not.toMatch(new RegExp(`${KEY}|pool: spot|event-ttl`));
});

test.each([
  ['in v1alpha1', '{ machine: { network: { hostname: fixed } } }'],
  ['in a HostnameConfig', '{ apiVersion: v1alpha1, kind: HostnameConfig, hostname: fixed }'],
])('talosctl accepts the export of patches with a hostname %s and an untagged installer', (_, hostname) => {
  const patches = [hostname, '{ machine: { install: { image: registry.test/installer } } }']
    .map((inline, index) => `  - { name: more-${index}, inline: ${inline} }\n`)
    .join('');
  const text = TEMPLATE.replace(
    'managed: { enabled: true, size: xs }',
    'machineClass: { name: small, size: 1 }',
  ).replace(/(?=  - name: (ttl|label))/g, patches);
  const read = generate('1.12.6', KEY, 'https://192.0.2.10:6443', text);
  for (const file of ['controlplane.yaml', 'worker-spot.yaml']) {
    expect(read(file)).toMatch(/^ *hostname: fixed/m);
    expect(read(file)).toContain('image: registry.test/installer:v1.12.6');
  }
});

test(
  "an API server with only the generated config's keys returns an earlier Secret, and serves the kubernetes Service once konnectivity is removed",
  async () => {
    await source.start();
    await source.apply(doc('v1 Secret kept', 'stringData: {password: written-before-the-export}'));
    for (const { content } of konnectivityManifests({ agents: 'gateway.test:8443' }, false)) {
      await source.apply(content);
    }
    const snapshot = await buffer(source.server.etcd.snapshot());
    const { secrets } = source.server;
    await source.stop();
    expect(snapshot.includes('written-before-the-export')).toBe(false);
    const snapshotFile = path.join(dir, 'shop.db');
    writeFileSync(snapshotFile, snapshot);

    const machineConfig = generate(
      '1.12.6',
      secrets.secretboxEncryptionSecret,
      'https://192.0.2.10:6443',
    )('controlplane.yaml');
    // As on Talos. The address is only published.
    const flags = ['--endpoint-reconciler-type=lease', '--advertise-address=192.0.2.10'];
    const { certPem: crt, keyPem: key } = keyPairOf(checkConfig(machineConfig, 12).config.cluster.ca);
    const certs = { ...secrets.certs, k8s: { crt, key } };
    await target.start({ machineConfig, snapshotFile, flags, secrets: { ...secrets, certs } });
    expect(await target.get('/api/v1/namespaces/default/secrets/kept', 'data.password')).toBe(
      btoa('written-before-the-export'),
    );
    const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
    const servesAt = (port: unknown): Promise<boolean> =>
      until(
        'the EndpointSlice names the new API server',
        async () => {
          const slice = `${slices}/kubernetes`;
          expect(await target.get(slice, 'endpoints')).toMatchObject([{ addresses: ['192.0.2.10'] }]);
          expect(await target.get(slice, 'ports')).toMatchObject([{ port }]);
          return true;
        },
        120_000,
      );
    // The API server corrects the address, but keeps konnectivity's port until the Endpoints are deleted.
    await servesAt(7446);
    const dns = { has: false, wants: false, kubernetesVersion: '1.34.3' };
    expect((await renewRestoredObjects(target.objects, target.via, [], dns)).failures).toEqual([]);
    await servesAt(Number(target.server.endpoint.split(':')[1]));
    expect(await target.objects.exists(target.via, KONNECTIVITY_MARKER)).toBe(false);
    expect(await target.get('/apis/apps/v1/namespaces/kube-system/daemonsets', 'items')).toEqual([]);
  },
  START_TIMEOUT_MS,
);
