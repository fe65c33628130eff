import type { MachineConfigInput } from '../machine-config-input';
import { PLACEHOLDER_SECRETS } from './placeholder-secrets';
import { upgradeInstaller } from './upgrade-installer';

const INPUT: MachineConfigInput = {
  clusterName: 'a',
  role: 'worker',
  hostname: 'a',
  endpoint: 'https://a.test:443',
  certSANs: [],
  talosVersion: '1.13.9',
  contractVersion: '1.9.0',
  kubernetesVersion: '1.33.4',
  schematicId: 'own',
  installDisk: '/dev/sda',
  skipNodeRegistration: false,
  secrets: PLACEHOLDER_SECRETS,
  patches: [],
};

const patched = (image: string, secureBoot: boolean): MachineConfigInput => ({
  ...INPUT,
  secureBoot,
  patches: [{ name: 'p', weight: 100, origin: 'tenant', content: `machine: {install: {image: ${image}}}` }],
});

test.each([
  ['metal', false, '1.13.9', 'metal-installer'],
  ['metal', true, '1.13.9', 'metal-installer-secureboot'],
  ['nocloud', false, '1.10.0', 'nocloud-installer'],
  ['digital-ocean', true, '1.13.9', 'digital-ocean-installer-secureboot'],
  ['equinixMetal', false, '1.13.9', 'packet-installer'],
  ['nocloud', false, '1.9.6', 'installer'],
  ['nocloud', true, '1.9.6', 'installer-secureboot'],
])('%s with Secure Boot %s is upgraded to %s with %s', (platform, secureBoot, talosVersion, name) => {
  const input = { ...INPUT, platform, secureBoot, talosVersion };
  expect(upgradeInstaller(input, undefined)).toBe(`factory.talos.dev/${name}/own:v${talosVersion}`);
  expect(upgradeInstaller(input, 'new')).toBe(`factory.talos.dev/${name}/new:v${talosVersion}`);
});

test('a schematic replaces a patched installer, unless Secure Boot may depend on the keys of that installer', () => {
  expect(upgradeInstaller(patched('own.test/signed', true), undefined)).toBe('own.test/signed:v1.13.9');
  expect(upgradeInstaller(patched('own.test/plain', false), 'new')).toContain('/metal-installer/new:');
  expect(upgradeInstaller(patched('factory.talos.dev/installer-secureboot/a', true), 'new')).toContain(
    '/metal-installer-secureboot/new:',
  );
  expect(() => upgradeInstaller(patched('own.test/signed', true), 'new')).toThrow('Secure Boot keys');
});
