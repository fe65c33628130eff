import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { VirshCommand } from './virsh';

let dir: string;

beforeEach(() => {
  dir = mkdtempSync(path.join(tmpdir(), 'quorate-virsh-'));
});

afterEach(() => rmSync(dir, { recursive: true }));

/** Runs a shell script in place of virsh. */
function run(script: string, signal = new AbortController().signal): Promise<string> {
  writeFileSync(path.join(dir, 'virsh'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return new VirshCommand('qemu:///system', dir).run(['start', 'fox'], signal);
}

it('runs virsh with LC_ALL=C and returns its output', async () => {
  expect(await run('echo "$LC_ALL: $*"')).toBe('C: --connect qemu:///system start fox\n');
});

it('reports the error message of virsh', async () => {
  const failing = run(`printf "error: Failed to start domain 'fox'\\nerror: no space\\n\\n" >&2; exit 1`);
  await expect(failing).rejects.toMatchObject({
    code: 'DEPENDENCY',
    message: "virsh start: Failed to start domain 'fox': no space",
  });
});

it('a missing virsh fails with installation advice', async () => {
  const missing = new VirshCommand('qemu:///system', dir).run(['list'], new AbortController().signal);
  await expect(missing).rejects.toMatchObject({
    code: 'INVALID_CONFIG',
    message: expect.stringContaining('install'),
  });
});

it('runs no command after the lease is lost', async () => {
  await expect(run('echo started', AbortSignal.abort(new Error('lost')))).rejects.toThrow('lost');
});
