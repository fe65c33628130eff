import { checkOffline } from './check-offline';

const template = (kubernetes: string, talos: string, patches = '[]'): string =>
  `kind: Cluster\nname: shop\nkubernetes: {version: ${kubernetes}}\ntalos: {version: ${talos}}\npatches: ${patches}
---\nkind: ControlPlane\nmachineClass: {name: a, size: 3}\n`;

describe.each([
  ['v1.35', 'v1.13.9'],
  ['v1.35.1', 'v1.13'],
  ['v1.35', 'v1.13'],
])('a template with Kubernetes %s and Talos %s', (kubernetes, talos) => {
  test('is valid, and no more checks are skipped than with exact versions', async () => {
    expect(await checkOffline({ text: template(kubernetes, talos), files: {} })).toEqual(
      await checkOffline({ text: template('v1.35.1', 'v1.13.9'), files: {} }),
    );
  });

  test('is refused a kubelet image of another version', async () => {
    const patches = "[{name: a, inline: {machine: {kubelet: {image: 'example.com/kubelet:v1.34.0'}}}}]";
    const { violations } = await checkOffline({ text: template(kubernetes, talos, patches), files: {} });
    expect(violations.map(({ code }) => code)).toEqual(['IMAGE_VERSION_MISMATCH']);
  });
});

const withPatch = (...documents: readonly object[]): string =>
  template('v1.34.3', 'v1.14.2') +
  `patches: ${JSON.stringify([{ name: 'a', inline: documents.map((one) => JSON.stringify(one)).join('\n---\n') }])}\n`;
const document = (kind: string, fields: object): object => ({ apiVersion: 'v1alpha1', kind, ...fields });

test.each([
  ['siderolabs/tailscale', 'other', [expect.stringContaining('ExtensionServiceConfig named tailscale')]],
  ['siderolabs/tailscale', 'tailscale', []],
  ['siderolabs/multipath-tools', 'other', []],
])(
  'the extension %s with a config for the service %s gets the advice %j',
  async (extension, name, remedies) => {
    const config = document('ExtensionServiceConfig', { name, environment: ['A=b'] });
    const { warnings } = await checkOffline({
      text: `${withPatch(config)}systemExtensions: [${extension}]`,
      files: {},
    });
    expect(
      warnings.filter(({ code }) => code === 'EXTENSION_CONFIG_MISSING').map(({ remedy }) => remedy),
    ).toEqual(remedies);
  },
);

describe('an API server that is written as documents', () => {
  const server = [
    { cluster: { apiServer: { $patch: 'delete' } } },
    document('KubeAPIServerConfig', { image: 'registry.k8s.io/kube-apiserver:v1.34.3' }),
  ];
  const authentication = document('KubeAuthenticationConfig', {
    configuration: { anonymous: { enabled: false } },
  });
  const node = document('KubeAuthorizerConfig', { name: 'node', type: 'Node' });
  const rbac = document('KubeAuthorizerConfig', { name: 'rbac', type: 'RBAC' });

  test.each([
    [
      'is refused without authentication',
      [node, rbac],
      [expect.stringContaining('a KubeAuthenticationConfig,')],
    ],
    ['is refused without RBAC', [authentication, node], [expect.stringContaining('of type RBAC')]],
    ['is valid with both', [authentication, node, rbac], []],
  ])('%s', async (_, others, reasons) => {
    const { violations } = await checkOffline({ text: withPatch(...server, ...others), files: {} });
    expect(violations.map(({ reason }) => reason)).toEqual(reasons);
  });
});

test('UnattendedInstallConfig is refused with its alternative, which is valid', async () => {
  const check = async (patch: object): Promise<string[]> =>
    (await checkOffline({ text: withPatch(patch), files: {} })).violations.map(({ remedy }) => remedy);
  expect(await check(document('UnattendedInstallConfig', { provisioning: { wipe: false } }))).toContainEqual(
    expect.stringContaining('machine.install.wipe'),
  );
  expect(await check({ machine: { install: { wipe: false } } })).toEqual([]);
});
