/** In drill mode, each adapter refuses before it reaches outside, and no file of the server opens a way around them. */
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { S3BackupStore } from '../../src/infrastructure/backup/s3-backup-store';
import { TenantBuckets } from '../../src/infrastructure/prisma/backups/tenant-buckets';
import { GrpcDiscovery } from '../../src/infrastructure/discovery/grpc-discovery';
import { fetchText } from '../../src/infrastructure/image-factory/call-image-factory';
import { GuardedWebhookNetworks } from '../../src/infrastructure/notifications/guarded-webhook-networks';
import { HttpWebhookSender } from '../../src/infrastructure/notifications/http-webhook-sender';
import { TalosConnection } from '../../src/infrastructure/talos/connection/talos-connection';
import { drillMode } from '../../src/platform/drill-mode';
import { dialMachine } from '../../src/platform/network/machine-dialer';
import { OpenNetworks } from '../../src/platform/network/open-networks';

describe('in drill mode', () => {
  const LOOPBACK = ['127.0.0.0/8'];
  const REFUSAL = { kind: 'refused', code: 'RECOVERY_DRILL' };
  const dir = mkdtempSync(path.join(tmpdir(), 'drill-adapters-'));
  const directory = new DirectoryBackupStore(dir);
  const content = (): Readable => Readable.from([Buffer.from('content')]);
  let connections = 0;
  const outside = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  const port = (): number => (outside.address() as AddressInfo).port;
  const url = (): string => `http://127.0.0.1:${port()}`;
  const place = () => ({ endpoint: url(), region: 'r', bucket: 'b', accessKeyId: 'a', secretAccessKey: 's' });

  beforeAll(async () => {
    await directory.put('a/kept', content());
    await once(outside.listen(0, '127.0.0.1'), 'listening');
  });
  beforeEach(() => void jest.spyOn(drillMode, 'isOn', 'get').mockReturnValue(true));
  afterEach(() => jest.restoreAllMocks());
  afterAll(() => {
    outside.close();
    rmSync(dir, { recursive: true });
  });

  test.each<[string, () => Promise<unknown>]>([
    ['a write to the backup directory', () => directory.put('b/new', content())],
    ['a deletion from the backup directory', () => directory.delete('a/kept')],
    ["a write to the platform's bucket", () => new S3BackupStore(place()).put('a/b', content())],
    ["a deletion from the platform's bucket", () => new S3BackupStore(place()).delete('a/b')],
    [
      "a write to a tenant's bucket",
      () => new TenantBuckets({} as never, {} as never, new OpenNetworks(LOOPBACK)).probe(place(), 's'),
    ],
    ['a connection to a machine', () => dialMachine({ host: '127.0.0.1', port: port() }, 1_000)],
    ['a connection to the Talos API', async () => TalosConnection.unauthenticated(`127.0.0.1:${port()}`)],
    ['a call to the discovery service', () => new GrpcDiscovery({ url: url() }).delete('a', 'b')],
    ['a call to the Image Factory', () => fetchText({ url: url() }, { path: 'schematics', body: '' })],
  ])('%s is refused with RECOVERY_DRILL, and has no effect', async (_, call) => {
    await expect(call()).rejects.toMatchObject(REFUSAL);
    expect(connections).toBe(0);
    expect(readdirSync(dir, { recursive: true }).sort()).toEqual(['a', 'a/kept']);
  });

  test('a webhook delivery fails without a connection, and names the drill', async () => {
    const request = { url: url(), inPlatform: true, headers: {}, body: '{}' };
    const sender = new HttpWebhookSender(new GuardedWebhookNetworks(LOOPBACK));
    expect((await sender.send(request, new AbortController().signal)).error).toContain('recovery drill');
    expect(connections).toBe(0);
  });

  test('a stored backup can be listed and read', async () => {
    expect([await directory.list('a'), await text(directory.get('a/kept'))]).toEqual([['kept'], 'content']);
  });
});

describe("the server's source", () => {
  const SRC = path.resolve(__dirname, '../../src');
  const OTHER_PROGRAMS = /^(agent|cli|embedded|generated|simulator)\/|\.spec\.ts$/;
  const WAYS_OUT: readonly RegExp[] = [
    /^import (?!type)[^;]*\b(connect|createConnection|createSocket|request|get)\b[^;]* from 'node:(net|tls|https?|http2|dgram)'/m,
    /^import (\* as )?\w+ from 'node:(net|tls|https?|http2|dgram|fs|fs\/promises)'/m,
    /^import (?!type)[^;]* from '(node:child_process|bullmq|ioredis|undici|ws|openid-client|@aws-sdk\/.+|@kubernetes\/.+)'/m,
    /^import [^;]*\b(writeFile|appendFile|createWriteStream|open|rename|rm|unlink)(Sync)?\b[^;]* from 'node:fs(\/promises)?'/m,
    /\bimport\('(undici|@aws-sdk\/.+)'\)/,
    /(?<![.\w])(fetch|fetchThrough|acceptsConnections)\(|\bnew (Channel|WebSocket|\w+Client)\(/,
  ];
  /** The files that can reach outside and do not ask `drillMode`, by the reason why they need not. */
  const EXEMPT: Readonly<Record<string, readonly string[]>> = {
    'uses only a socket from the machine dialer': [
      'gateways/kube/upstream-handshakes.ts',
      'infrastructure/kubernetes/exec-in-pod.ts',
      'infrastructure/kubernetes/kubernetes-call.ts',
      'infrastructure/kubernetes/machine-agent.ts',
      'infrastructure/monitoring/component-request.ts',
      'infrastructure/talos/connection/http2-node-connections.ts',
      'infrastructure/talos/probe/inspect-tls.ts',
    ],
    'is a transport for adapters that ask': [
      'platform/network/proxy/fetch-through.ts',
      'platform/network/proxy/http-proxy.ts',
      'platform/plumbing/sockets.ts',
    ],
    'signs users in, which a drill needs and the original does not notice': [
      'infrastructure/oidc/discoveries.ts',
      'infrastructure/oidc/explain-failure.ts',
      'infrastructure/oidc/oidc-identity-providers.ts',
      'infrastructure/oidc/oidc-workload-issuers.ts',
    ],
    'uses only a connection from connectQueues or connectSharedRates, which ask': [
      'infrastructure/bullmq/bullmq-collection-queue.ts',
      'infrastructure/bullmq/bullmq-queue-reader.ts',
      'infrastructure/bullmq/bullmq-reconcile-queue.ts',
      'infrastructure/bullmq/periodic-jobs.ts',
      'infrastructure/redis/redis-shared-rates.ts',
    ],
    'belongs to the link role, which a drill does not load': [
      'gateways/link/packet-relay.ts',
      'gateways/link/replica-state.ts',
      'infrastructure/wireguard/host-wireguard.ts',
      'platform/network/wireguard-go.ts',
    ],
    'uses only local programs and temporary files': [
      'infrastructure/backup/drill-directory.ts',
      'infrastructure/backup/etcd-restore-drill.ts',
      'infrastructure/backup/etcd-versions.ts',
      'infrastructure/pki/key-maker.ts',
      'platform/supervised-process.ts',
    ],
  };

  test('has no file that can reach outside without asking drillMode, except the listed ones', () => {
    const unguarded = readdirSync(SRC, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !OTHER_PROGRAMS.test(file))
      .filter((file) => {
        const source = readFileSync(path.join(SRC, file), 'utf8');
        return WAYS_OUT.some((way) => way.test(source)) && !/\bdrillMode\.(refuse|isOn)\b/.test(source);
      });
    expect(unguarded.sort()).toEqual(Object.values(EXEMPT).flat().sort());
  });
});
