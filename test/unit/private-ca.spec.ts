/** `TLS_ROOT_CERT` and the public addresses, from the settings to what machines and tenants get. */
import { parseAllDocuments } from 'yaml';
import { reconcileSettings } from '../../src/app/reconcile-settings';
import { checkEndpoints } from '../../src/domain/clusters/check-endpoints';
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import { joinConfiguration } from '../../src/domain/link/join-configuration';
import { createLocalCa } from '../../src/infrastructure/pki/local-ca';
import { loadConfig } from '../../src/platform/config/config';
import { unusableAddresses } from '../../src/platform/config/public-addresses';
import { parseConfig } from '../../src/simulator/config/parse-config';
import { givenRoots } from '../../src/simulator/config/trusted-roots';

const valuesOf = (env: object) =>
  loadConfig({
    DATABASE_URL: 'a',
    DATABASE_SYSTEM_URL: 'b',
    SECRETS_KEY: Buffer.alloc(32).toString('base64'),
    ...env,
  }).values;

const LONGEST_NAME = `${'a'.repeat(50)}.${'b'.repeat(49)}`;
let ca: { crt: string; key: string };

beforeAll(async () => {
  ca = await createLocalCa(LONGEST_NAME, new Date());
});

describe('TLS_ROOT_CERT', () => {
  test('is in both join forms, and leaves 400 characters of the kernel command line to Talos', () => {
    const { TLS_ROOT_CERT: rootCert } = valuesOf({ TLS_ROOT_CERT: ca.crt });
    const { kernelArgs, configDocuments } = joinConfiguration(`https://${LONGEST_NAME}`, 't'.repeat(60), {
      rootCert,
    });
    expect(givenRoots(undefined, kernelArgs)).toEqual([ca.crt]);
    expect(givenRoots(parseConfig(configDocuments, 14))).toEqual([ca.crt]);
    expect(parseAllDocuments(configDocuments).at(-1)?.toJS()).toMatchObject({
      kind: 'TrustedRootsConfig',
      certificates: ca.crt,
    });
    expect(kernelArgs.join(' ').length).toBeLessThan(2048 - 400);
  });

  test('is in the kernel arguments of installed images, the same with Windows line endings', () => {
    const argsWith = (TLS_ROOT_CERT: string) =>
      reconcileSettings(
        valuesOf({ TLS_ROOT_CERT, LINK_URL: 'https://q.lan', IMAGE_FACTORY_URL: 'https://f.lan' }),
      ).linkArgs;
    expect(givenRoots(undefined, argsWith(ca.crt))).toEqual([ca.crt]);
    expect(argsWith(ca.crt.replaceAll('\n', '\r\n'))).toEqual(argsWith(ca.crt));
    expect(givenRoots(undefined, argsWith(''))).toEqual([]);
  });

  test.each([
    ['text', () => 'root.crt'],
    ['a certificate with its key', () => ca.crt + ca.key],
    ['two certificates', () => ca.crt + ca.crt],
  ])('refuses %s', (_, text) => {
    expect(() => valuesOf({ TLS_ROOT_CERT: text() })).toThrow('TLS_ROOT_CERT: must be one CA certificate');
  });
});

const REMOTE = {
  PUBLIC_URL: 'https://q.lan',
  KUBE_GATEWAY_ADDRESS: 'q.lan:8443',
  TALOS_PROXY_ADDRESS: 'q.lan:50000',
  PROVIDER_NAMES: 'q.lan',
};

test.each([
  ['the defaults', {}, []],
  ['one address for everything', REMOTE, []],
  [
    'only a public gateway',
    { KUBE_GATEWAY_ADDRESS: 'q.lan:8443' },
    ['PUBLIC_URL', 'TALOS_PROXY_ADDRESS', 'PROVIDER_ADDRESS'],
  ],
  ['a link on IPv6 loopback', { ...REMOTE, LINK_URL: 'grpc://[::1]:8090' }, ['LINK_URL']],
  ['only a public link', { LINK_URL: 'https://q.lan' }, []],
  [
    'a public link and local discovery',
    { LINK_URL: 'https://q.lan', EMBEDDED_DISCOVERY_URL: 'http://localhost:8093/' },
    ['EMBEDDED_DISCOVERY_URL'],
  ],
])('with %s, the unusable addresses are known', (_, env, settings) => {
  expect(unusableAddresses(valuesOf(env))).toEqual(settings);
});

describe('a sync', () => {
  const specWith = (features: object, talosVersion = '1.14.2'): ClusterSpec =>
    ({ features, talosVersion, workers: [] }) as unknown as ClusterSpec;
  const pathsOf = (spec: ClusterSpec, unusable: string[], hasPrivateCa: boolean): string[][] => {
    const { violations, warnings } = checkEndpoints(spec, { unusable, hasPrivateCa });
    return [violations, warnings].map((list) => list.map(({ path }) => path));
  };

  test('warns of the features that need a loopback address', () => {
    const spec = specWith({ auditLog: 'metadata', workloadIdentity: true });
    expect(pathsOf(spec, ['PUBLIC_URL'], false)).toEqual([
      [],
      ['Cluster.features.auditLog', 'Cluster.features.workloadIdentity'],
    ]);
    expect(pathsOf(spec, ['TALOS_PROXY_ADDRESS'], false)).toEqual([[], []]);
  });

  test('refuses disk encryption and Talos 1.8 only under a private CA', () => {
    const spec = specWith({ diskEncryption: true }, '1.8.4');
    expect(pathsOf(spec, [], true)).toEqual([
      ['Cluster.features.diskEncryption', 'Cluster.talos.version'],
      [],
    ]);
    expect(pathsOf(spec, [], false)).toEqual([[], []]);
  });
});
