import { findInstallerFault, versionOfInstaller } from './check-installer';

const SCHEMATIC = '376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba';

test.each([
  [`factory.talos.dev/metal-installer/${SCHEMATIC}:v1.13.9`, '1.13.9'],
  [`factory.talos.dev/installer/${SCHEMATIC}:v1.9.6`, '1.9.6'],
  [`factory.example:5000/metal-installer-secureboot/${SCHEMATIC}:v1.14.0`, '1.14.0'],
  ['ghcr.io/siderolabs/installer:v1.14.0-rc.1', '1.14.0-rc.1'],
  [`mirror.example/a/b/installer:v1.13.9@sha256:${'0'.repeat(64)}`, '1.13.9'],
  ['ghcr.io/siderolabs/installer', undefined],
  ['ghcr.io/siderolabs/installer:latest', undefined],
  ['ghcr.io/siderolabs/installer:v1.13', undefined],
  ['ghcr.io/siderolabs/installer:v1.13.9-slim', undefined],
  ['ghcr.io/siderolabs/kubelet:v1.36.3', undefined],
  ['factory.talos.dev/metal-installer/short:v1.13.9', undefined],
  ['', undefined],
])('the image %s has the installer version %s', (image, version) => {
  expect(versionOfInstaller(image)).toBe(version);
});

test.each([
  ['1.7.7', '1.9.0', 'host version 1.7.7 is too old to upgrade to Talos 1.9.0'],
  ['1.10.9', '1.13.9', 'host version 1.10.9 is too old to upgrade to Talos 1.13.9'],
  ['1.14.0', '1.11.6', 'host version 1.14.0 is too new to downgrade to Talos 1.11.6'],
  ['1.14.0', '1.15.0', 'Talos 1.15.0 is not a supported version'],
  ['1.13.9', '2.0.0', 'Talos 2.0.0 is not a supported version'],
  // The running Talos version allows the upgrade, but the new version rejects the config.
  ['1.12.11', '1.13.9', expect.stringContaining('surprise')],
])('an upgrade from %s to %s fails with: %s', (host, target, fault) => {
  expect(findInstallerFault({ host, target, config: 'version: v1alpha1\nsurprise: true\n' })).toEqual(fault);
});
