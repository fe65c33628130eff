import { status } from '@grpc/grpc-js';
import { VersionResponse } from '../../generated/proto/talos/machine/machine';
import type { InstallerGuard } from '../../reconcile/ports/talos-machines';
import { Refusal, resourceOf } from '../../../test/fakes/talos-server';
import { cluster, machine, talos, target, useTalosMachines } from '../../../test/support/talos-machines';
import { ContainerDriver, ContainerdNamespace } from '../../generated/proto/talos/common/common';
import type { ImageStore } from '../../domain/machines/installer-store';

useTalosMachines();

describe('applyConfig', () => {
  const version = VersionResponse.fromPartial({ messages: [{ version: { tag: 'v1.13.9' } }] });
  const applied = {
    messages: [{ warnings: ['careful'], mode: 2, modeDetails: 'Applied configuration without a reboot' }],
  };

  it.each([
    ['maintenance', 1],
    ['live', 2],
  ] as const)('sends the config to a %s machine', async (mode, wanted) => {
    const answers = { applyConfiguration: applied };
    const { endpoint, received } = await (mode === 'maintenance'
      ? machine({ answers })
      : cluster({ ...answers, version }));
    const verdict = await talos.applyConfig(target(endpoint), 'machine: {}\n', mode);
    expect(verdict).toEqual({
      outcome: 'applied',
      message: 'Applied configuration without a reboot\ncareful',
    });
    expect(received.at(-1)?.request).toMatchObject({
      data: Buffer.from('machine: {}\n'),
      mode: wanted,
      dryRun: false,
    });
  });

  it.each([
    ['a machine with the expected UUID', 'uuid: 4C4C4544-0042', 'applied'],
    ['a machine with another UUID', 'uuid: 4c4c4544-0043', 'MACHINE_UNREACHABLE'],
    ['a machine that reports no UUID', 'manufacturer: x', 'MACHINE_UNREACHABLE'],
  ])('sends a first config only after checking the UUID: %s (%s)', async (_, spec, expected) => {
    const answers = {
      applyConfiguration: applied,
      'SystemInformations.hardware.talos.dev': resourceOf(spec),
    };
    const { endpoint, received } = await machine({ answers });
    const meant = { ...target(endpoint), machineId: '4c4c4544-0042' };
    const sent = await talos.applyConfig(meant, 'x', 'maintenance').then(
      ({ outcome }) => outcome as string,
      (error: unknown) => (error as { code: string }).code,
    );
    expect(sent).toBe(expected);
    expect(received.some(({ method }) => method === 'applyConfiguration')).toBe(expected === 'applied');
  });

  it('returns the rejection message of Talos', async () => {
    const answers = {
      applyConfiguration: new Refusal(status.INVALID_ARGUMENT, 'unknown keys found:\nmachine:\n  a: 1'),
    };
    const { endpoint } = await cluster({ ...answers, version });
    expect(await talos.applyConfig(target(endpoint), 'x', 'live')).toEqual({
      outcome: 'rejected',
      message: 'unknown keys found:\nmachine:\n  a: 1',
    });
  });

  it.each([
    [
      'FAILED_PRECONDITION as MACHINE_BUSY',
      status.FAILED_PRECONDITION,
      { kind: 'unavailable', code: 'MACHINE_BUSY' },
    ],
    [
      'UNAVAILABLE as MACHINE_UNREACHABLE',
      status.UNAVAILABLE,
      { kind: 'unavailable', code: 'MACHINE_UNREACHABLE' },
    ],
    [
      'PERMISSION_DENIED as MACHINE_REFUSED',
      status.PERMISSION_DENIED,
      { kind: 'refused', code: 'MACHINE_REFUSED' },
    ],
  ])('reports %s', async (_, code, expected) => {
    const { endpoint } = await cluster({ version, applyConfiguration: new Refusal(code, 'no') });
    await expect(talos.applyConfig(target(endpoint), 'x', 'live')).rejects.toMatchObject(expected);
  });

  it('gives no config with secrets to a configured machine without authentication', async () => {
    const { endpoint, received } = await cluster({ applyConfiguration: applied });
    await expect(talos.applyConfig(target(endpoint), 'secret', 'maintenance')).rejects.toMatchObject({
      code: 'MACHINE_UNREACHABLE',
    });
    expect(received).toEqual([]);
  });
});

describe('bootstrap', () => {
  it.each([
    ['started', { messages: [{}] }],
    ['already-bootstrapped', new Refusal(status.ALREADY_EXISTS, 'etcd data directory is not empty')],
    ['not-yet', new Refusal(status.FAILED_PRECONDITION, 'bootstrap is not available yet')],
  ])('maps the response of Talos to %s', async (expected, bootstrap) => {
    const { endpoint, received } = await cluster({ bootstrap });
    expect(await talos.bootstrap(target(endpoint))).toBe(expected);
    expect(received[0]?.request).toEqual({ recoverEtcd: false, recoverSkipHashCheck: false });
  });

  it('fails as unavailable when the machine is unreachable', async () => {
    await expect(talos.bootstrap(target('127.0.0.1:1'))).rejects.toMatchObject({ kind: 'unavailable' });
  });
});

describe('upgrade', () => {
  const image = 'ghcr.io/siderolabs/installer:v1.14.0';
  const acted = { messages: [{}] };
  const exit = (value: number, ...output: string[]): unknown[] => [
    ...output.map((text) => ({ progress: { response: { $case: 'message', value: text } } })),
    { progress: { response: { $case: 'exitCode', value } } },
  ];
  const answers = {
    upgrade: acted,
    reboot: acted,
    read: [{ bytes: Buffer.from('boot\n') }],
    'images.pull': [{ response: { $case: 'name', value: 'pulled' } }],
    'lifecycle.upgrade': exit(0),
    'SecurityStates.talos.dev': resourceOf('secureBoot: false\nselinuxState: enabled, permissive'),
  };
  /** A guard that knows of a run in the boot `used`, and notes what it is told. */
  const guard = (told: string[] = []): InstallerGuard => ({
    hasRun: (bootId) => bootId === 'used',
    begin: async (bootId) => {
      told.push(bootId);
      return async (end) => void told.push(end);
    },
  });
  /** Upgrades a machine and returns the calls that it received in order, including the check before the reboot. */
  async function upgraded(
    observed: string,
    over: object = {},
    lastWord = async () => undefined,
    imageStore: ImageStore = 'memory',
  ) {
    const { endpoint, received } = await cluster({ ...answers, ...over });
    const beforeReboot = (): Promise<void> => {
      received.push({ method: 'last word', request: undefined, organization: undefined });
      return lastWord();
    };
    const told: string[] = [];
    const call = {
      observed,
      target: '1.14.0',
      managed: true,
      image,
      imageStore,
      installer: guard(told),
      beforeReboot,
    };
    const failure = await talos.upgrade(target(endpoint), call).then(
      () => undefined,
      (error: unknown) => error,
    );
    return {
      asked: received.map(({ method }) => method),
      requests: received.map((r) => r.request),
      failure,
      told,
    };
  }
  const written = ['read', 'images.pull', 'lifecycle.upgrade'];

  it.each([
    ['1.12.11', ['upgrade']],
    ['1.13.0', [...written, 'last word', 'reboot']],
    ['1.13.9', [...written, 'last word', 'reboot']],
  ])('uses the upgrade calls that Talos %s supports', async (observed, expected) => {
    expect(await upgraded(observed)).toMatchObject({ asked: expected, failure: undefined });
  });

  it('does not force the legacy Upgrade call, so Talos checks etcd', async () => {
    const { requests } = await upgraded('1.12.11');
    expect(requests).toEqual([{ image, preserve: false, stage: false, force: false, rebootMode: 0 }]);
  });

  it('stages the upgrade on Talos 1.9.1', async () => {
    const { requests } = await upgraded('1.9.1');
    expect(requests).toMatchObject([{ stage: true }]);
  });

  it('installs the image under the name that the pull returned', async () => {
    const { requests } = await upgraded('1.13.9');
    expect(requests[2]).toMatchObject({ source: { imageName: 'pulled' } });
  });

  it.each([
    ['an installer that fails', { 'lifecycle.upgrade': exit(1) }],
    ['an installer that reports no exit code', { 'lifecycle.upgrade': [] }],
  ])('does not reboot after %s', async (_, over) => {
    const failure = { kind: 'refused', code: 'INSTALLER_FAILED' };
    expect(await upgraded('1.13.9', over)).toMatchObject({ asked: written, failure });
  });

  it.each([
    ['exits with 0', exit(0), ['finished']],
    ['fails its checks', exit(1, 'pre-flight checks failed'), ['unchanged']],
    [
      'fails after it wrote the GRUB config',
      exit(1, 'writing /boot/grub/gr', 'ub.cfg to disk\n'),
      ['failed'],
    ],
    ['fails after it began to set the EFI variables', exit(1, 'updating EFI variables\n'), ['failed']],
    ['reports no exit code', [], []],
    ['is not allowed', new Refusal(status.PERMISSION_DENIED, 'not authorized'), ['unchanged']],
    ['meets another one that still runs', new Refusal(status.FAILED_PRECONDITION, 'in progress'), []],
  ])('tells the guard the boot and the end of an installer that %s', async (_, answer, end) => {
    expect((await upgraded('1.13.9', { 'lifecycle.upgrade': answer })).told).toEqual(['boot', ...end]);
  });

  it.each([
    ['on a disk with room', 'disk', 50n, ContainerDriver.CRI],
    ['on a disk whose free space is unknown', 'disk', undefined, ContainerDriver.CRI],
    ['in memory if the disk is full', 'disk', 1n, ContainerDriver.CONTAINERD],
    ['in memory if it is told to', 'memory', 50n, ContainerDriver.CONTAINERD],
  ] as const)('pulls and runs the installer %s', async (_where, store, available, driver) => {
    const stats = [{ filesystem: '/dev/vda6', mountedOn: '/var', size: 100n, available }];
    const over = available === undefined ? {} : { mounts: { messages: [{ stats }] } };
    const { asked, requests } = await upgraded('1.13.9', over, undefined, store);
    const containerd = { driver, namespace: ContainerdNamespace.NS_SYSTEM };
    const sent = ['images.pull', 'lifecycle.upgrade'].map((method) => requests[asked.indexOf(method)]);
    expect(sent).toMatchObject([{ containerd }, { containerd }]);
  });

  it('runs the installer in memory if SELinux is enforcing', async () => {
    const enforcing = { 'SecurityStates.talos.dev': resourceOf('selinuxState: enabled, enforcing') };
    const { asked, requests } = await upgraded('1.13.9', enforcing, undefined, 'disk');
    const containerd = { driver: ContainerDriver.CONTAINERD };
    expect(requests[asked.indexOf('lifecycle.upgrade')]).toMatchObject({ containerd });
  });

  it('tells the guard of no installer if the pull fails', async () => {
    const { told, failure } = await upgraded('1.13.9', {
      'images.pull': new Refusal(status.NOT_FOUND, 'no tag'),
    });
    expect({ told, failure }).toMatchObject({ told: [], failure: { code: 'IMAGE_UNAVAILABLE' } });
  });

  it('only checks and reboots if an installer has run in this boot', async () => {
    const { asked } = await upgraded('1.13.9', { read: [{ bytes: Buffer.from('used') }] });
    expect(asked).toEqual(['read', 'last word', 'reboot']);
  });

  it('runs no installer on a machine that reports no boot ID', async () => {
    const failure = { code: 'MACHINE_REFUSED' };
    expect(await upgraded('1.13.9', { read: [] })).toMatchObject({ asked: ['read'], failure });
  });

  it('does not reboot if the beforeReboot check fails', async () => {
    const needed = new Error('etcd needs it');
    const end = await upgraded('1.13.9', {}, () => Promise.reject(needed));
    expect(end).toMatchObject({ asked: [...written, 'last word'], failure: needed });
  });

  it.each(['1.12.11', '1.13.9', '1.15.0'])(
    'refuses to downgrade a managed machine from %s',
    async (observed) => {
      const { endpoint, received } = await cluster(answers);
      const call = {
        observed,
        target: '1.12.0',
        managed: true,
        image,
        imageStore: 'disk' as const,
        installer: guard(),
        beforeReboot: async () => undefined,
      };
      await expect(talos.upgrade(target(endpoint), call)).rejects.toMatchObject({
        code: 'DOWNGRADE_REFUSED',
      });
      expect(received).toEqual([]);
    },
  );
});

describe('reset', () => {
  it('wipes the named partitions without leaving etcd', async () => {
    const { endpoint, received } = await cluster({ reset: { messages: [{}] } });
    await talos.reset(target(endpoint), { wipeLabels: ['STATE', 'EPHEMERAL'], reboot: true });
    expect(received[0]?.request).toEqual({
      graceful: false,
      reboot: true,
      systemPartitionsToWipe: [
        { label: 'STATE', wipe: true },
        { label: 'EPHEMERAL', wipe: true },
      ],
      userDisksToWipe: [],
      mode: 0,
    });
  });

  it('never sends an empty list, which would wipe the whole disk', async () => {
    await expect(talos.reset(target('127.0.0.1:1'), { wipeLabels: [], reboot: true })).rejects.toThrow(
      'must list the partitions',
    );
  });
});
