import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { STATIC_PODS } from '../config/node-config';
import { BinaryResolver } from './binary-resolver';
import { readBinarySettings, type BinarySettings } from './binary-settings';

const RELEASE = '/v1.34.3/bin/linux/arm64';
const HANGS = 'hangs';

let dir: string;
let server: Server;
let files: Map<string, string | Buffer>;
let progress: string[];

beforeEach(async () => {
  dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-binaries-'));
  // The age of a directory is judged by the file system's clock, which can differ from this process's.
  jest.spyOn(Date, 'now').mockReturnValue(statSync(dir).mtimeMs);
  files = new Map();
  progress = [];
  server = createServer(({ url = '' }, response) => {
    if (files.get(url) === HANGS) {
      response.write('#!', () => server.emit(HANGS));
    } else {
      response.writeHead(files.has(url) ? 200 : 404).end(files.get(url));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterEach(() => {
  jest.restoreAllMocks();
  server.close().closeAllConnections();
  rmSync(dir, { recursive: true });
});

function resolver(over: Partial<BinarySettings> = {}): BinaryResolver {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const settings = readBinarySettings({
    XDG_CACHE_HOME: dir,
    KUBERNETES_DOWNLOAD_URL: url,
    ETCD_DOWNLOAD_URL: url,
  });
  return new BinaryResolver({ ...settings, os: 'linux', arch: 'arm64', ...over }, (line) =>
    progress.push(line),
  );
}

const printing = (text: string): string => `#!/bin/sh\necho '${text}'\n`;
const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');
const cache = (): string[] => readdirSync(path.join(dir, 'quorate'));
const outputOf = (bin: string): string => execFileSync(path.join(bin, 'kube-scheduler')).toString().trim();

function install(folder: string, names: readonly string[], script: string): string {
  mkdirSync(path.join(dir, folder));
  names.forEach((name) => writeFileSync(path.join(dir, folder, name), script, { mode: 0o755 }));
  return path.join(dir, folder);
}

function publish(content = printing('Kubernetes v1.34.3')): void {
  for (const name of STATIC_PODS) {
    files.set(`${RELEASE}/${name}`, content).set(`${RELEASE}/${name}.sha256`, sha256(content));
  }
}

function publishEtcd(system: string, type: string): void {
  const name = `etcd-v3.5.21-${system}-arm64`;
  install(name, ['etcd', 'etcdutl', 'README.md'], printing('etcd Version: 3.5.21'));
  const archive = execFileSync('tar', ['-czf', '-', name], { cwd: dir });
  files.set(`/v3.5.21/${name}.${type}`, archive);
  files.set('/v3.5.21/SHA256SUMS', `${sha256('')}  other.zip\n${sha256(archive)}  ${name}.${type}\n`);
}

test('takes the first directory that has all servers in exactly that version', async () => {
  const searchPath = [
    install('other', STATIC_PODS, printing('Kubernetes v1.34.30')),
    install('partial', ['kube-apiserver'], printing('Kubernetes v1.34.3')),
    install('right', STATIC_PODS, printing('Kubernetes v1.34.3')),
  ];
  expect(await resolver({ searchPath }).kubernetes('1.34.3')).toBe(searchPath[2]);
});

test.each(['micromamba', 'conda'])('prefers %s to a download', async (client) => {
  publish();
  const source = install('source', [...STATIC_PODS, 'mounter'], printing('Kubernetes v1.34.3'));
  const script = `#!/bin/sh\nwhile [ "$1" != -p ]; do shift; done\nmkdir "$2" && cp -r '${source}' "$2/bin"`;
  const bin = await resolver({ searchPath: [install('path', [client], script)] }).kubernetes('1.34.3');
  expect(readdirSync(bin)).toEqual(STATIC_PODS);
  expect(progress.join()).not.toContain('downloading');
});

test('downloads when conda fails, and then works offline', async () => {
  publish();
  const searchPath = [install('path', ['conda'], '#!/bin/sh\nexit 1')];
  const bin = await resolver({ searchPath }).kubernetes('1.34.3');
  expect(progress.join()).toMatch(/installing.*downloading/);
  files.clear();
  expect(await resolver().kubernetes('1.34.3')).toBe(bin);
});

test('installations share one cache entry, and replace it when it is damaged', async () => {
  publish();
  const [bin] = await Promise.all([resolver().kubernetes('1.34.3'), resolver().kubernetes('1.34.3')]);
  writeFileSync(path.join(bin, 'kube-scheduler'), '');
  expect(outputOf(await resolver().kubernetes('1.34.3'))).toBe('Kubernetes v1.34.3');
  expect(cache()).toEqual(['kubernetes-1.34.3-linux-arm64']);
});

test.each<[string, () => unknown]>([
  ['checksum mismatch', () => files.set(`${RELEASE}/kube-scheduler`, `${printing('Kubernetes v1.34.3')}#`)],
  ['has no checksum', () => files.set(`${RELEASE}/kube-scheduler.sha256`, '<html>')],
  ['HTTP 404', () => files.delete(`${RELEASE}/kube-scheduler`)],
  ['have the wrong version', () => publish(printing('Kubernetes v1.34.2'))],
])('caches nothing and reports "%s"', async (reason, damage) => {
  publish();
  damage();
  await expect(resolver().kubernetes('1.34.3')).rejects.toThrow(reason);
  expect(cache()).toEqual([]);
});

test('a cancelled download leaves nothing behind', async () => {
  publish();
  files.set(`${RELEASE}/kube-scheduler`, HANGS);
  const binaries = resolver();
  const result = binaries.kubernetes('1.34.3');
  await once(server, HANGS);
  await binaries.close();
  await expect(result).rejects.toMatchObject({ name: 'AbortError' });
  expect(cache()).toEqual([]);
});

test('names every source for a platform without binaries', async () => {
  await expect(resolver({ os: 'darwin' }).kubernetes('1.34.3')).rejects.toThrow(
    /darwin\/arm64.*PATH.*neither micromamba nor conda.*no official release for darwin/,
  );
});

// GNU tar reads no zip file, so the archive for macOS has only the name of one.
test.each([
  ['linux', 'tar.gz'],
  ['darwin', 'zip'],
])('on %s it skips an old etcd, and unpacks the %s release with its restore tool', async (os, type) => {
  publishEtcd(os, type);
  const searchPath = [install('old', ['etcd'], printing('etcd Version: 3.3.25'))];
  expect(readdirSync(path.dirname(await resolver({ searchPath, os }).etcd()))).toEqual(['etcd', 'etcdutl']);
});

describe('with an old etcd on conda-forge', () => {
  const versionOf = (etcd: string): string => execFileSync(etcd).toString().trim();
  function withConda(): BinaryResolver {
    const source = install('source', ['etcd'], printing('etcd Version: 3.4.16'));
    const script = `#!/bin/sh\nwhile [ "$1" != -p ]; do shift; done\nmkdir "$2" && cp -r '${source}' "$2/bin"`;
    return resolver({ searchPath: [install('path', ['conda'], script)] });
  }

  test('the official release is preferred', async () => {
    publishEtcd('linux', 'tar.gz');
    expect(versionOf(await withConda().etcd())).toBe('etcd Version: 3.5.21');
  });

  test('that one is used if the download fails, and stays for the data that it has written', async () => {
    expect(versionOf(await withConda().etcd())).toBe('etcd Version: 3.4.16');
    publishEtcd('linux', 'tar.gz');
    expect(versionOf(await resolver().etcd())).toBe('etcd Version: 3.4.16');
  });
});

test('a malformed download URL is refused by name', () => {
  expect(() => readBinarySettings({ ETCD_DOWNLOAD_URL: 'no' })).toThrow('ETCD_DOWNLOAD_URL must be');
});

test('a download from a port that fetch cannot reach names its setting', async () => {
  const url = 'http://127.0.0.1:10080';
  const binaries = resolver({ downloadUrls: { kubernetes: url, etcd: url } });
  await expect(binaries.kubernetes('1.34.3')).rejects.toThrow('KUBERNETES_DOWNLOAD_URL names port 10080');
  await expect(binaries.etcd()).rejects.toThrow('ETCD_DOWNLOAD_URL names port 10080');
});
