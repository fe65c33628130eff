/** Runs the sidecar's shell functions on real certificates, and lets OpenSSL judge the chain that they write. */
import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { promisify } from 'node:util';
import {
  findIssuedCertificate,
  PUBLISH_CHAIN,
  servingChainPatch,
  withChainCertificates,
} from '../../src/domain/konnectivity/serving-chain';
import { parseConfigDocuments } from '../../src/domain/machine-config/config-document';
import { CROSS_CERTIFICATES } from '../../src/domain/machine-config/secrets/rotate-cas';
import type { CertificateAndKey } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';

const now = new Date();
const root = mkdtempSync(join(tmpdir(), 'serving-chain-'));
let first: CertificateAndKey;
let second: CertificateAndKey;
let third: CertificateAndKey;

const newCa = (): Promise<CertificateAndKey> =>
  CertificateAuthority.create({ kind: 'p256', organization: 'kubernetes', now });
const crossSign = async (by: CertificateAndKey, of: CertificateAndKey): Promise<string> =>
  (await CertificateAuthority.load(by)).crossSign(of.crt);
const issue = async (ca: CertificateAndKey): Promise<CertificateAndKey> =>
  (await CertificateAuthority.load(ca)).issue({
    commonName: 'kube-apiserver',
    ipAddresses: ['127.0.0.1'],
    usage: 'server',
    now,
    ttlMs: 600_000,
  });

beforeAll(async () => {
  [first, second, third] = await Promise.all([newCa(), newCa(), newCa()]);
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Returns the chain and the public file. Talos 1.14 appends the CA to its certificate. */
async function publish(
  talosCa: CertificateAndKey,
  inputs: Record<string, string>,
): Promise<[string, string]> {
  const dir = mkdtempSync(join(root, 'pod-'));
  const own = await issue(talosCa);
  ['apiserver', 'inputs', 'chain'].forEach((name) => mkdirSync(join(dir, name)));
  writeFileSync(join(dir, 'apiserver/apiserver.crt'), `${own.crt}\n${talosCa.crt}`);
  writeFileSync(join(dir, 'apiserver/apiserver.key'), own.key);
  Object.entries(inputs).forEach(([name, content]) => writeFileSync(join(dir, 'inputs', name), content));
  const script = PUBLISH_CHAIN.replace(/ \/(apiserver|inputs|chain)\//g, ` ${dir}/$1/`);
  await promisify(execFile)('sh', ['-ec', `sleep() { :; }\n${script}publish`]);
  const read = (name: string): string => readFileSync(join(dir, 'chain', name), 'utf8');
  return [read('serving.pem'), read('public.crt')];
}

/** Whether a client of each CA accepts a server with this file. */
async function acceptedBy(pem: string, cas = [first, second, third]): Promise<boolean[]> {
  const server = createServer({ cert: pem, key: pem }, (socket) => socket.on('error', () => undefined).end());
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const { port } = server.address() as AddressInfo;
  const accepts = ({ crt }: CertificateAndKey): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect({ host: '127.0.0.1', port, ca: crt }, () => resolve(true));
      socket.on('error', () => resolve(false)).resume();
    });
  return Promise.all(cas.map(accepts)).finally(() => server.close());
}

test("before Quorate has issued a certificate, the chain is Talos's own", async () => {
  const [chain] = await publish(first, { 'cross.crt': await crossSign(first, second) });
  expect(await acceptedBy(chain)).toEqual([true, false, false]);
});

test('while Talos still has the old CA, clients of both CAs accept the issued certificate', async () => {
  const { crt, key } = await issue(second);
  const [chain, shown] = await publish(first, {
    'cross.crt': await crossSign(first, second),
    'issued.pem': crt + key,
  });
  expect(await acceptedBy(chain)).toEqual([true, true, false]);
  expect([shown.match(/BEGIN [A-Z ]+/g), shown.endsWith(crt)]).toEqual([
    ['BEGIN CERTIFICATE', 'BEGIN CERTIFICATE'],
    true,
  ]);
});

test("with the longest chain, clients of all its CAs accept Talos's certificate", async () => {
  const later = await Promise.all(Array.from({ length: CROSS_CERTIFICATES }, newCa));
  let newest = first;
  let cross = '';
  for (const ca of later) {
    cross = (await crossSign(newest, ca)) + cross;
    newest = ca;
  }
  const [chain] = await publish(newest, { 'cross.crt': cross });
  expect(await acceptedBy(chain, [second, first, ...later])).toEqual([false, true, ...later.map(() => true)]);
});

test('a cross-certificate allows only server authentication', async () => {
  expect(new X509Certificate(await crossSign(first, second)).keyUsage).toEqual(['1.3.6.1.5.5.7.3.1']);
});

test("a machine's issued certificate is reused only in the same rotation and for the same names", () => {
  const [patch] = withChainCertificates(
    [servingChainPatch({ names: ['a'], isRotating: true })],
    'cross',
    'issued',
  );
  const live = parseConfigDocuments(patch?.content ?? '');
  expect([
    findIssuedCertificate(live, 'cross', ['a']),
    findIssuedCertificate(live, 'newer cross', ['a']),
    findIssuedCertificate(live, 'cross', ['a', 'b']),
  ]).toEqual(['issued', undefined, undefined]);
});
