import { concernsInstallation, findLoggedFailure } from './install-failure';

const TASK = '[talos] task install (1/1):';
const PULL = 'failed to pull image "r.test/installer:v1": r.test/installer:v1: not found';
const RETRY = `[talos] retrying error: ${PULL}`;
const CANCELED =
  '[talos] retrying error: failed to pull image "r.test/etcd:3.7.1": failed to resolve reference "r.test/etcd:3.7.1": ' +
  'failed to do request: Head "https://r.test/v2/etcd/manifests/3.7.1": context canceled';
const EXIT = `${TASK} failed: task "upgrade" failed: exit code 1`;

test.each<[string, string[], object | undefined]>([
  ['an installation that runs', [`${TASK} starting`, '[talos] pulling "x"'], undefined],
  ['a pull that is retried', [`${TASK} starting`, RETRY], { kind: 'pull', message: PULL }],
  ['a pull that succeeds later', [RETRY, `${TASK} done, 50s`], undefined],
  ["a service's pull after the installation", [`${TASK} done, 50s`, RETRY], { kind: 'pull', message: PULL }],
  ["etcd's pull, which a bootstrap call cancels", [`${TASK} done, 50s`, CANCELED], undefined],
  ['a failed pull, and then a canceled one', [RETRY, CANCELED], { kind: 'pull', message: PULL }],
  [
    'a pull that was given up',
    [`${TASK} failed: 2 error(s) occurred:`, PULL, 'timeout'],
    { kind: 'install', message: PULL },
  ],
  [
    'an installer that fails after a retried pull',
    [RETRY, 'Error: disk is too small', EXIT],
    { kind: 'install', message: 'disk is too small' },
  ],
  [
    'an installer of Talos 1.14, which prints its error without a prefix',
    [
      'XFS (sda3): Ending clean mount',
      'failed to install bootloader: failed to open PE file',
      'XFS (sda3): Unmounting Filesystem',
      '[talos] volume status {"phase": "failed -> failed", "error": "error evaluating disk locator"}',
      EXIT,
      'udevd: failed to stop',
    ],
    { kind: 'install', message: 'failed to install bootloader: failed to open PE file' },
  ],
  [
    'a missing disk',
    ['ACPI Error: x', `${TASK} failed: lstat /dev/sdz`],
    { kind: 'install', message: 'lstat /dev/sdz' },
  ],
  [
    'an installer that dies',
    ['level=info msg=fetch failed after status: 404', EXIT],
    { kind: 'install', message: 'task "upgrade" failed: exit code 1' },
  ],
  ['a new attempt after a failure', [EXIT, `${TASK} starting`], undefined],
  [
    'a signed URL',
    ['failed to pull image "a": Get "https://cdn.test/blob?sig=secret": EOF'],
    { kind: 'pull', message: 'failed to pull image "a": Get "https://cdn.test/blob": EOF' },
  ],
])('the log of %s gives %j', (_, lines, expected) => {
  const stored = lines.map((line) => `2026-01-01T00:00:00Z ${line}`);
  expect(findLoggedFailure(`${stored.join('\n')}\n`)).toEqual(expected);
  expect(stored.some(concernsInstallation)).toBe(true);
});
