import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeTerminal } from '../../../test/fakes/terminal';

const terminal = new FakeTerminal();
afterAll(() => terminal.remove());

const cluster = (name = 'demo', talos = '1.13.9', kubernetes = ''): string =>
  `kind: Cluster\nname: "${name}"\nkubernetes: {version: v1.34.3${kubernetes}}\ntalos: {version: v${talos}}\n---\nkind: ControlPlane\nmanaged: {enabled: true}\n`;
const workers = (patch: string, name = 'pool'): string =>
  `---\nkind: Workers\nname: "${name}"\nmachineClass: {name: a, size: 1}\npatches:\n  - ${patch}\n`;
const flags = (args: string): string =>
  `${cluster()}patches: [{name: a, inline: {cluster: {apiServer: {extraArgs: {${args}}}}}}]\n`;
/** Annotations whose aliases repeat 20 kB. */
const repeated = (times: number): string =>
  `{a: &a ${'x'.repeat(20_000)}, ${Array.from({ length: times }, (_, n) => `a${n}: *a`).join(', ')}}`;
const annotations = (times: number): string => `{machine: {nodeAnnotations: ${repeated(times)}}}`;
const FILE = 'file: p.yaml';

async function validate(
  template: string,
  patch = 'machine: {nodeLabels: {a: b}}',
  ...more: string[]
): Promise<string> {
  writeFileSync(path.join(terminal.cwd, 't.yaml'), template);
  writeFileSync(path.join(terminal.cwd, 'p.yaml'), patch);
  const code = await terminal.run('template', 'validate', '--offline', '-f', 't.yaml', ...more);
  return `${code === 0 ? 'valid' : 'invalid'} ${terminal.stderr}${terminal.stdout}`;
}

test.each<[string, RegExp, string, string?]>(
  [
    ['a plain template', /^valid t.yaml passed.*Not checked:.*machine classes/s, cluster()],
    ['an unknown Talos', /^valid.*machine configs, because this CLI does not know/s, cluster('a', '1.99.0')],
    ['an unknown field', /^invalid.*t.yaml:8:1/s, `${cluster()}size: 3\n`],
    ['an issuer without a client ID', /^invalid.*needs both/s, flags('oidc-issuer-url: "https://a.test"')],
    [
      'an issuer with a fragment',
      /^invalid.*fragment/s,
      flags('oidc-issuer-url: "https://a.test#b", oidc-client-id: c'),
    ],
    [
      'an issuer and a client ID',
      /^valid t.yaml/,
      flags('oidc-issuer-url: "https://a.test", oidc-client-id: c'),
    ],
    ['an event TTL in days', /^invalid.*no unit for days/s, flags('event-ttl: 7d')],
    [
      'a CNI setting for workers',
      /^valid Warning: p.yaml:1:\d+ .*cluster.network.cni: has no effect/,
      cluster() + workers(FILE),
      'cluster: {network: {cni: {name: none}}}',
    ],
    ['a cluster name with a leading dash', /^invalid.*t.yaml:2:7 Cluster.name/s, cluster('-A1')],
    ['a set name with a leading dash', /^invalid.*start with a dash/s, cluster() + workers(FILE, '-a')],
    ['CR line ends and a file', /^valid t.yaml/, (cluster() + workers(FILE)).replaceAll('\n', '\r')],
    [
      'aliases that add 5 MiB on Talos 1.12',
      /^invalid.*at most 4 MiB/s,
      cluster('a', '1.12.6') + workers(FILE),
      annotations(260),
    ],
    [
      'aliases that add 100 MB to a file',
      /^invalid.*p.yaml:1:1: Aliases expand/s,
      cluster() + workers(FILE),
      annotations(5000),
    ],
    [
      'aliases that add 100 MB inline',
      /^invalid.*Aliases expand/s,
      cluster() + workers(`{name: a, inline: ${annotations(5000)}}`),
    ],
    [
      'aliases that add 100 MB to a manifest',
      /^invalid.*Aliases expand/s,
      cluster('a', '1.13.9', `, manifests: [{${FILE}, mode: full}]`),
      `{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: ${repeated(5000)}}`,
    ],
  ].map((row) => [...row, undefined].slice(0, 4) as [string, RegExp, string, string?]),
)('offline validation of %s reports %s', async (_title, expected, template, patch) => {
  expect(await validate(template, patch)).toMatch(expected);
});

test.each(['no', 'on', 'y', '1_000', '0b11'])(
  'YAML output quotes the name %s, which YAML 1.1 does not read as text',
  async (name) => {
    expect(await validate(cluster(name), undefined, '-o', 'yaml')).toContain(`cluster: "${name}"`);
  },
);
