import { status } from '@grpc/grpc-js';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { SecretsBundle } from '../../../domain/machine-config/secrets/secrets-bundle';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { whyNotJoin } from '../../../domain/machines/evaluate-join';
import { ContainerDriver, ContainerdNamespace } from '../../../generated/proto/talos/common/common';
import { CertificateAuthority } from '../../pki/certificate-authority';
import { toStandardLabel } from '../../pki/pem-labels';
import { ClientIdentities } from '../connection/client-identities';
import { NO_ANSWER, Refusal, resourceOf } from '../../../../test/fakes/talos-server';
import { GrpcTalosMachines } from '../grpc-talos-machines';
import type { ClientIdentity } from '../connection/talos-connection';
import {
  cluster,
  configured,
  foreign,
  identities,
  machine,
  maintenance,
  now,
  open,
  secrets,
  talos,
  target,
  useTalosMachines,
  version,
} from '../../../../test/support/talos-machines';
import { useIdleClock } from '../../../../test/support/idle-clock';
import { stall } from '../../../../test/support/stall';
import { WorkerLags } from '../../../domain/shared/worker-lags';

useTalosMachines();

describe('probe', () => {
  it('collects the facts of a control-plane machine', async () => {
    const { endpoint, received } = await cluster();
    const facts = await talos.probe(target(endpoint, 'control-plane'));
    expect(facts).toEqual<MachineFacts>({
      contact: 'configured',
      talosVersion: '1.13.9',
      stage: 'running',
      ready: false,
      unmetConditions: ['services'],
      nodeId: 'abc123',
      schematicId: 'abc',
      hostname: 'cp-1',
      nodeReady: true,
      services: {
        etcd: { state: 'Running', healthy: true },
        cri: { state: 'Running', healthy: 'unknown' },
        udevd: { state: 'Finished', healthy: 'unknown' },
      },
      etcd: {
        memberId: 'f000000000000001',
        members: [
          { id: 'f000000000000001', hostname: 'cp-1', isLearner: false },
          { id: '0000000000000002', hostname: '', isLearner: true },
        ],
        leaderId: '0000000000000002',
        isLearner: false,
        alarms: ['CORRUPT', 'etcdserver: no leader'],
        sizeBytes: 0,
        usedBytes: 0,
      },
      staticPods: { 'kube-scheduler': false },
      kubernetesReady: false,
    });
    expect(new Set(received.map((r) => r.organization))).toEqual(new Set(['os:admin']));
  });

  it("drops a machine's oversized answers, and reads its large config and another machine in full", async () => {
    const padding = `\n# ${'x'.repeat(600_000)}`;
    const bad = await cluster({
      ...configured,
      'Identities.cluster.talos.dev': resourceOf(`nodeId: abc123${padding}`),
      read: Array.from({ length: 600 }, () => ({ bytes: Buffer.alloc(1024, 'a') })),
      'MachineConfigs.config.talos.dev': resourceOf(`version: v1alpha1${padding}`),
    });
    const good = await cluster({ ...configured, read: [{ bytes: Buffer.from('b1') }] });
    const [ofBad, ofGood] = await Promise.all(
      [bad, good].map(({ endpoint }) => talos.probe(target(endpoint))),
    );
    expect([ofBad?.contact, ofBad?.nodeId, ofBad?.bootId?.length]).toEqual([
      'configured',
      undefined,
      undefined,
    ]);
    expect(ofGood).toMatchObject({ nodeId: 'abc123', bootId: 'b1' });
    expect(await talos.readConfig(target(bad.endpoint))).toHaveLength(17 + padding.length);
  });

  it('asks a worker for no etcd and no Kubernetes API', async () => {
    const { endpoint, received } = await cluster();
    const facts = await talos.probe(target(endpoint));
    expect(facts).toMatchObject({ contact: 'configured', stage: 'running' });
    expect([facts.etcd, facts.kubernetesReady]).toEqual([undefined, undefined]);
    expect(received.filter((r) => r.method.startsWith('etcd'))).toEqual([]);
  });

  it.each(['Preparing', 'Waiting', 'Finished'])(
    'makes no etcd call while the service is %s',
    async (state) => {
      const serviceList = { messages: [{ services: [{ id: 'etcd', state }] }] };
      const { endpoint, received } = await cluster({ ...configured, serviceList });
      const facts = await talos.probe(target(endpoint, 'control-plane'));
      expect([facts.services?.['etcd']?.state, facts.etcd]).toEqual([state, undefined]);
      expect(received.filter((r) => r.method.startsWith('etcd'))).toEqual([]);
    },
  );

  it('reads the version once per boot', async () => {
    const answers = {
      ...configured,
      'SystemInformations.hardware.talos.dev': resourceOf('uuid: abc'),
      read: { bytes: Buffer.from('first') },
    };
    const { endpoint, received } = await cluster(answers);
    const versionCalls = () => received.filter(({ method }) => method === 'version').length;
    const first = await talos.probe(target(endpoint));
    expect(await talos.probe(target(endpoint))).toEqual(first);
    expect(versionCalls()).toBe(1);
    answers.read = { bytes: Buffer.from('second') };
    expect(await talos.probe(target(endpoint))).toMatchObject({ bootId: 'second', talosVersion: '1.13.9' });
    expect(versionCalls()).toBe(2);
  });

  it('omits facts whose calls fail', async () => {
    const answers = { version, etcdStatus: new Refusal(status.UNAVAILABLE, 'etcd is not running') };
    const { endpoint } = await cluster(answers);
    expect(await talos.probe(target(endpoint, 'control-plane'))).toEqual({
      contact: 'configured',
      talosVersion: '1.13.9',
      schematicId: '',
      kubernetesReady: false,
    });
  });

  it.each([
    ['on Talos up to 1.9, which reports no version', {}, {}],
    [
      'on Talos 1.10 and later, with its version',
      { 'Versions.runtime.talos.dev': resourceOf('version: v1.12.4\nname: Talos') },
      { talosVersion: '1.12.4' },
    ],
    [
      'with Talos on its disk',
      { 'SystemDisks.block.talos.dev': resourceOf('diskID: sda\ndevPath: /dev/sda') },
      { isInstalled: true },
    ],
  ])('recognizes maintenance mode %s', async (_, more, told) => {
    const { endpoint } = await machine({
      answers: { 'MachineStatuses.runtime.talos.dev': maintenance, ...more },
    });
    const expected = { contact: 'maintenance', stage: 'maintenance', ...told };
    expect(await talos.probe(target(endpoint))).toMatchObject(expected);
    const { secrets: _none, ...withoutSecrets } = target(endpoint);
    expect(await talos.probe(withoutSecrets)).toMatchObject(expected);
  });

  it('gives the same facts whether or not it expects maintenance mode', async () => {
    const answers = {
      'MachineStatuses.runtime.talos.dev': maintenance,
      'Versions.runtime.talos.dev': resourceOf('version: v1.12.4'),
      'SystemInformations.hardware.talos.dev': resourceOf('uuid: abc'),
    };
    for (const { endpoint } of [await machine({ answers }), await cluster()]) {
      const hinted = await talos.probe({ ...target(endpoint), expectsMaintenance: true });
      expect(hinted).toEqual(await talos.probe(target(endpoint)));
    }
  });

  it('recognizes a machine of another cluster', async () => {
    const { endpoint, received } = await machine({ osCa: foreign.certs.os, answers: configured });
    expect((await talos.probe(target(endpoint))).contact).toBe('foreign');
    const { secrets: _none, ...withoutSecrets } = target(endpoint);
    expect((await talos.probe(withoutSecrets)).contact).toBe('foreign');
    expect(received).toEqual([]);
  });

  it.each([
    ['our CA', -48, { contact: 'unreachable', certificateFault: { is: 'expired', at: expect.any(String) } }],
    ['our CA', 48, { contact: 'unreachable', certificateFault: { is: 'early', at: expect.any(String) } }],
    ['another CA', -48, { contact: 'foreign' }],
  ])('tells a certificate of %s that was issued in %d hours as %j', async (ca, hours, expected) => {
    const osCa = (ca === 'our CA' ? secrets : foreign).certs.os;
    const issuedAt = new Date(Date.now() + hours * 3_600_000);
    const { endpoint } = await machine({ osCa, issuedAt, answers: configured });
    expect(await talos.probe(target(endpoint))).toEqual({ ...expected, error: expect.any(String) });
  });

  it('reports a machine whose certificate is for another address as unreachable', async () => {
    const { endpoint, received } = await cluster(configured, { address: '10.0.0.1' });
    const facts = await talos.probe(target(endpoint));
    expect(facts.contact).toBe('unreachable');
    expect(facts.error).toContain('127.0.0.1');
    expect(received).toEqual([]);
  });

  it('reports a refused connection as unreachable', async () => {
    const facts = await talos.probe(target('127.0.0.1:1'));
    expect(facts.contact).toBe('unreachable');
    expect(facts.error).toContain('ECONNREFUSED');
  });

  it('detects a switch between maintenance and configured mode at the next probe', async () => {
    const seen: string[] = [];
    let { port, ...fake } = await machine({ answers: { version } });
    for (const osCa of [secrets.certs.os, undefined, secrets.certs.os]) {
      seen.push((await talos.probe(target(`127.0.0.1:${port}`))).contact);
      fake.close();
      seen.push((await talos.probe(target(`127.0.0.1:${port}`))).contact);
      ({ port, ...fake } = await machine({ answers: configured, port, ...(osCa && { osCa }) }));
    }
    seen.push((await talos.probe(target(`127.0.0.1:${port}`))).contact);
    expect(seen).toEqual([
      'maintenance',
      'unreachable',
      'configured',
      'unreachable',
      'maintenance',
      'unreachable',
      'configured',
    ]);
  });

  it.each([
    ['ok', 200, true],
    ['[-]etcd failed', 500, false],
  ])('derives kubernetesReady from the /readyz response %s', async (body, code, kubernetesReady) => {
    const { endpoint } = await cluster();
    const { port, groups, close } = await kubernetesApi(secrets, body, code);
    const facts = await talos.probe(target(endpoint, 'control-plane', `127.0.0.1:${port}`));
    close();
    expect(facts.kubernetesReady).toBe(kubernetesReady);
    expect(groups).toEqual(['system:masters']);
  });

  it('does not report the API server of another cluster as ready', async () => {
    const { endpoint } = await cluster();
    const { port, close } = await kubernetesApi(foreign, 'ok', 200);
    const facts = await talos.probe(target(endpoint, 'control-plane', `127.0.0.1:${port}`));
    close();
    expect(facts.kubernetesReady).toBe(false);
  });
});

describe("a probe's timeout", () => {
  useIdleClock();

  it('is not reached by a worker whose list of mounts hangs, which the next probe does not ask for', async () => {
    const { endpoint, received } = await cluster({ ...configured, mounts: NO_ANSWER });
    const hasty = new GrpcTalosMachines({ identities, probeTimeoutMs: 600 });
    const facts = await hasty.probe(target(endpoint));
    await hasty.probe(target(endpoint));
    hasty.close();
    expect([facts.nodeReady, facts.timedOut, facts.diskSpace]).toEqual([true, undefined, undefined]);
    expect(received.filter(({ method }) => method === 'mounts')).toHaveLength(1);
  });

  it('reports a machine that never responds as unreachable at the timeout', async () => {
    const sockets: Socket[] = [];
    const mute = createServer((socket) => sockets.push(socket));
    const port = await listen(mute);
    const hasty = new GrpcTalosMachines({ identities, probeTimeoutMs: 600 });
    const facts = await hasty.probe(target(`127.0.0.1:${port}`));
    expect(facts.contact).toBe('unreachable');
    expect(facts.error).toMatch(/deadline exceeded|timed out/i);
    hasty.close();
    sockets.forEach((socket) => socket.destroy());
    mute.close();
  });

  it('notices a slow API server behind a dead Talos API when asked to wait for it', async () => {
    const api = await kubernetesApi(secrets, 'ok', 200, () => setTimeout(600));
    const hasty = new GrpcTalosMachines({ identities, probeTimeoutMs: 1000 });
    const slow = target('127.0.0.1:1', 'control-plane', `127.0.0.1:${api.port}`);
    open.push(api, hasty);
    expect(await hasty.probe(slow)).not.toHaveProperty('kubernetesAnswers');
    expect(await hasty.probe({ ...slow, awaitsSlowApi: true })).toMatchObject({ kubernetesAnswers: true });
  });

  it('does not count time spent issuing client certificates towards the timeout', async () => {
    const probeTimeoutMs = 1_500;
    class SlowIdentities extends ClientIdentities {
      override async kubernetesAdmin(of: SecretsBundle): Promise<ClientIdentity> {
        await setTimeout(probeTimeoutMs);
        return super.kubernetesAdmin(of);
      }
    }
    const slow = new GrpcTalosMachines({ identities: new SlowIdentities(now), probeTimeoutMs });
    const { endpoint } = await cluster();
    const { port, close } = await kubernetesApi(secrets, 'ok', 200);
    const facts = await slow.probe(target(endpoint, 'control-plane', `127.0.0.1:${port}`));
    close();
    slow.close();
    expect(facts.kubernetesReady).toBe(true);
  });

  it('is no evidence if this process stalled, and leads to no other connection', async () => {
    const sockets: Socket[] = [];
    let resume = (): void => undefined;
    const mute = createServer((socket) => {
      resume = sockets.push(socket) === 1 ? stall(60_000) : resume;
      socket.destroy();
    });
    const hasty = new GrpcTalosMachines({ identities });
    const late = target(`127.0.0.1:${await listen(mute)}`);
    const outcome = await hasty.probe(late).catch((error: unknown) => error);
    resume();
    hasty.close();
    mute.close();
    expect([outcome, sockets.length]).toEqual([expect.any(WorkerLags), 1]);
  });

  it('does not call a machine slow that never answers within a long deadline', async () => {
    const late = createServer((socket) => void setTimeout(700).then(() => socket.destroy()));
    const hasty = new GrpcTalosMachines({ identities, probeTimeoutMs: 1000 });
    const facts = await hasty.probe({ ...target(`127.0.0.1:${await listen(late)}`), hasLongDeadline: true });
    open.push(late, hasty);
    expect([facts.contact, facts.answeredLate]).toEqual(['unreachable', undefined]);
  });

  it('misses a slow API server, which a long deadline finds ready', async () => {
    const api = await kubernetesApi(secrets, 'ok', 200, () => setTimeout(1_200));
    const hasty = new GrpcTalosMachines({ identities, probeTimeoutMs: 1000 });
    const slow = target((await cluster()).endpoint, 'control-plane', `127.0.0.1:${api.port}`);
    open.push(api, hasty);
    expect(await hasty.probe(slow)).toMatchObject({ kubernetesReady: false, timedOut: true });
    const long = await hasty.probe({ ...slow, hasLongDeadline: true });
    expect([long.kubernetesReady, long.answeredLate, long.timedOut]).toEqual([true, true, undefined]);
  });
});

it('pulls the kubelet into the system namespace of the CRI containerd', async () => {
  const { endpoint, received } = await cluster({});
  await talos.pullImages(target(endpoint), '1.13.9', [{ namespace: 'kubelet', image: 'kubelet:v1.34.3' }]);
  expect(received[0]?.request).toMatchObject({
    containerd: { driver: ContainerDriver.CRI, namespace: ContainerdNamespace.NS_SYSTEM },
  });
});

it.each(['version: v1alpha1\n---\nkind: A\n', '|\n  version: v1alpha1\n  ---\n  kind: A\n'])(
  'reads the running config from %j',
  async (spec) => {
    const { endpoint } = await cluster({ 'MachineConfigs.config.talos.dev': resourceOf(spec) });
    expect(await talos.readConfig(target(endpoint))).toBe('version: v1alpha1\n---\nkind: A\n');
  },
);

it('keeps an installed Talos 1.9, which reports no version, out of a 1.8 cluster', async () => {
  const answers = {
    'ResourceDefinitions.meta.cosi.dev': resourceOf('{}'),
    'SystemDisks.block.talos.dev': resourceOf('diskID: vda'),
  };
  const facts = await talos.probe(target((await machine({ answers })).endpoint));
  expect(whyNotJoin(facts, '1.8.4')).toContain('Talos 1.9.0 or later is newer than');
  expect(whyNotJoin(facts, '1.9.5')).toBeUndefined();
});

const listen = (server: Server): Promise<number> =>
  new Promise((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port)),
  );

async function kubernetesApi({ certs }: SecretsBundle, body: string, code: number, onCall?: () => unknown) {
  const ca = await CertificateAuthority.load(certs.k8s);
  const leaf = await ca.issue({
    commonName: 'kube-apiserver',
    dnsNames: ['kubernetes'],
    usage: 'server',
    now: new Date(),
    ttlMs: 60_000,
  });
  const groups: unknown[] = [];
  const server = createHttpsServer(
    {
      cert: leaf.crt,
      key: toStandardLabel(leaf.key),
      ca: certs.k8s.crt,
      requestCert: true,
      rejectUnauthorized: true,
    },
    (request, response) => {
      const called = onCall?.();
      groups.push((request.socket as import('node:tls').TLSSocket).getPeerCertificate().subject.O);
      void Promise.resolve(called).then(() =>
        response.writeHead(request.url === '/readyz' ? code : 404).end(body),
      );
    },
  );
  const port = await listen(server);
  return { port, groups, close: () => server.close() };
}
