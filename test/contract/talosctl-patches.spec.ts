/**
 * Generated patches get the same verdict and merged config from Quorate and from talosctl. Only Quorate's policy may
 * refuse more. For other inputs, set PATCH_SEEDS=FIRST-LAST.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseAllDocuments } from 'yaml';
import { renderMachineConfig } from '../../src/domain/machine-config/render/render-machine-config';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { checkResults } from '../../src/domain/templates/check-results';
import { parseTemplate } from '../../src/domain/templates/parse-template';
import { generateSecretsBundle } from '../../src/infrastructure/pki/generate-secrets-bundle';
import { RsaKeyPool } from '../../src/infrastructure/pki/rsa-key-pool';
import { generatePatches } from './patches/generate-patches';

const POLICY = ['PATCH_RESERVED_FIELD', 'CONFIG_BREAKS_CLUSTER', 'IMAGE_VERSION_MISMATCH'];
/** Also policy: Talos truncates a fraction and erases a CEL expression silently, and finds an unknown file operation only at boot. */
const STRICTER = /must be an integer|must be one of create|erases it in talosctl/;
/** talosctl crashes on some deletions and merges, or writes a config that it cannot read. That is no verdict. */
const TALOSCTL_BUG = /^panic: |^duplicate document \/v1alpha1\/|InstallDiskSelector\.Size/;
const [first = 0, last = first] = (process.env['PATCH_SEEDS'] ?? '0-79').split('-').map(Number);
const cwd = mkdtempSync(path.join(tmpdir(), 'talosctl-patches-'));

function talosctl(args: string, files: Record<string, string> = {}): { output: string; error?: string } {
  Object.entries(files).forEach(([name, text]) => writeFileSync(path.join(cwd, name), text));
  const { status, stdout, stderr, error } = spawnSync('talosctl', args.split(' '), { cwd, encoding: 'utf8' });
  if (error !== undefined) {
    throw error;
  }
  return { output: stdout, ...(status !== 0 && { error: stderr }) };
}

const talosVersion = /v(\d+\.\d+\.\d+)/.exec(talosctl('version --client --short').output)?.[1] ?? '';
let secrets: SecretsBundle;

beforeAll(async () => {
  const pool = new RsaKeyPool({ size: 0, modulusLength: 1024 });
  secrets = await generateSecretsBundle(talosVersion, pool, new Date());
  pool.close();
});
afterAll(() => rmSync(cwd, { recursive: true }));

const render = (role: 'worker' | 'control-plane', patches: readonly string[]): string =>
  renderMachineConfig({
    role,
    secrets,
    talosVersion,
    contractVersion: talosVersion,
    kubernetesVersion: '1.34.1',
    clusterName: 'a',
    hostname: 'assigned',
    keepsHostname: true,
    endpoint: 'https://a.test:6443',
    installDisk: '/dev/sda',
    schematicId: 'a',
    certSANs: [],
    skipNodeRegistration: false,
    patches: patches.map((content) => ({ name: 'a', weight: 1, origin: 'tenant', content })),
  });

/** Talos prints some empty fields and omits others. */
function withoutEmpty(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  const entries = Object.entries(value)
    .map(([key, inner]) => [key, withoutEmpty(inner)])
    .filter(([, inner]) => inner !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

const valuesOf = (config: string): unknown =>
  withoutEmpty(parseAllDocuments(config).map((document) => document.toJS() as unknown));

test.each(Array.from({ length: last - first + 1 }, (_, i) => first + i))(
  'the random patches of seed %i validate and merge as in talosctl',
  (seed) => {
    const patches = generatePatches(seed);
    const role = seed % 7 === 6 ? 'worker' : 'control-plane';
    const files = Object.fromEntries(patches.map((text, i) => [`patch-${i}`, text]));
    const set = (kind: string): string => `---\nkind: ${kind}\nmachineClass: {name: a, size: 1}\n`;
    const text = `kind: Cluster\nname: a\ntalos: {version: v${talosVersion}}\nkubernetes: {version: v1.34.1}\n${set('ControlPlane')}${role === 'worker' ? set('Workers') : ''}patches: ${JSON.stringify(Object.keys(files).map((file) => ({ file })))}`;
    const parsed = parseTemplate({ text, files });
    const { violations } = parsed.spec === undefined ? parsed : checkResults(parsed.spec, parsed);
    const merged = talosctl(
      `machineconfig patch base ${Object.keys(files)
        .map((file) => `-p @${file}`)
        .join(' ')}`,
      { ...files, base: render(role, []) },
    );
    const error =
      merged.error ?? talosctl('validate --mode metal --config merged', { merged: merged.output }).error;
    if (TALOSCTL_BUG.test(error ?? '')) {
      return;
    }
    const refusals = violations.filter(
      ({ code, reason }) => error !== undefined || !(POLICY.includes(code) || STRICTER.test(reason)),
    );
    if ((error === undefined) !== (refusals.length === 0)) {
      throw new Error(
        `${patches.join('---\n')}talosctl: ${error ?? 'valid'}\nQuorate: ${refusals.map((v) => `${v.path} ${v.reason}`).join('\n') || 'valid'}`,
      );
    }
    if (violations.length === 0) {
      // An empty patch makes talosctl print our config as it understands it.
      const ours = talosctl('machineconfig patch ours -p @empty', {
        ours: render(role, patches),
        empty: 'machine: {}',
      });
      expect(valuesOf(ours.output)).toEqual(valuesOf(merged.output));
    }
  },
);
