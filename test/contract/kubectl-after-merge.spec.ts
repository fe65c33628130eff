/** `cluster kubeconfig --merge` on generated kubeconfigs, as real kubectl reads them before and after. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import fc from 'fast-check';
import { stringify } from 'yaml';
import type { FakeApiServer } from '../fakes/api-server';
import { useCli } from '../fakes/cli';
import type { FakeTerminal } from '../fakes/terminal';
import { FUZZ } from '../support/fuzz';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const OURS = 'quorate-acme-shop';
const LISTS = ['clusters', 'users', 'contexts'] as const;
type Config = Record<(typeof LISTS)[number], { name: string }[] | null>;

/** Strings that a careless rewrite turns into another type or value. */
const text = fc.constantFrom(
  'a',
  '0123',
  'yes',
  '1e3',
  '~',
  '12:30',
  'é € ü',
  'a: b # c',
  'two\nlines\n',
  'blank\n\n',
  'long '.repeat(40),
);
const listOf = <T>(entry: fc.Arbitrary<T>) =>
  fc
    .option(
      fc.uniqueArray(fc.tuple(fc.constantFrom('home', 'no', '007', 'work/a'), entry), {
        selector: ([name]) => name,
      }),
    )
    .map((entries) => entries?.map(([name, rest]) => ({ name, ...rest })) ?? null);
const config = fc.record(
  {
    apiVersion: fc.constant('v1'),
    kind: fc.constant('Config'),
    'current-context': fc.constant('home'),
    preferences: fc.record({ colors: fc.boolean() }, { requiredKeys: [] }),
    clusters: listOf(
      fc.record({
        cluster: fc.record({
          server: fc.constant('https://other.test'),
          extensions: text.map((note) => [{ name: 'x', extension: { note } }]),
        }),
      }),
    ),
    contexts: listOf(fc.record({ context: fc.record({ cluster: text, user: text, namespace: text }) })),
    users: listOf(fc.record({ user: fc.record({ token: text }) })),
  },
  { requiredKeys: ['apiVersion', 'kind'] },
);

const yaml = (data: unknown, options: object = {}): string =>
  stringify(data, { compat: 'yaml-1.1', ...options });
const STYLES: Record<string, (data: unknown) => string> = {
  kubectl: (data) => yaml(data, { indentSeq: false }),
  indented: (data) => yaml(data, { indent: 4, nullStr: '' }),
  flow: (data) => yaml(data, { collectionStyle: 'flow', defaultStringType: 'QUOTE_DOUBLE' }),
  comments: (data) => `# top\n---\n${yaml(data).replace(/^(\w+:)$/gm, '# above\n$1 # beside')}# bottom\n`,
  'final separator': (data) => `${yaml(data)}---\n`,
  'second document': (data) => `${yaml(data)}---\nusers: [{name: ignored, user: {}}]\n`,
  'repeated key': (data) => `current-context: first\nusers: []\n${yaml(data)}`,
  'no final newline': (data) =>
    yaml(data, { defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' }).trimEnd(),
  'only a comment': () => '# empty',
  json: (data) => JSON.stringify(data),
  'indented json': (data) => `${JSON.stringify(data, null, '\t')}\n`,
};
const ENCODINGS: Record<string, (text: string) => Buffer> = {
  utf8: (text) => Buffer.from(text),
  crlf: (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  bom: (text) => Buffer.from(`\ufeff${text}`),
  utf16le: (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  utf16be: (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
};
const file = fc.record({
  data: config,
  style: fc.constantFrom(...Object.keys(STYLES)),
  encoding: fc.constantFrom(...Object.keys(ENCODINGS)),
});

const kubectl = (...args: string[]): string =>
  execFileSync('kubectl', ['config', ...args], {
    env: { ...process.env, KUBECONFIG: terminal.env['KUBECONFIG'] },
    encoding: 'utf8',
  });
const view = (): Config => JSON.parse(kubectl('view', '--raw', '-o', 'json'));
const entries = (all: Config, areOurs: boolean) =>
  Object.fromEntries(
    LISTS.map((list) => [list, (all[list] ?? []).filter(({ name }) => (name === OURS) === areOurs)]),
  );
const theirs = (all: Config): object => ({ ...all, ...entries(all, false), 'current-context': undefined });

async function merge(address: string): Promise<void> {
  const kubeconfig = yaml({
    clusters: [{ name: 'shop', cluster: { server: address } }],
    users: [{ name: 'me@shop' }],
  });
  server.on('POST tenants/acme/clusters/shop/kubeconfig', { status: 201, body: { kubeconfig } });
  const code = await terminal.run('cluster', 'kubeconfig', 'shop', '--merge');
  expect([code, terminal.stderr]).toEqual([0, expect.stringContaining('made it the current one')]);
}

test(
  "after two merges into generated kubeconfigs, everything but Quorate's entries is unchanged",
  () =>
    fc.assert(
      fc.asyncProperty(fc.array(file, { minLength: 1, maxLength: 2 }), async (files) => {
        const folder = mkdtempSync(path.join(terminal.cwd, 'run-'));
        const paths = files.map(({ data, style, encoding }, index) => {
          writeFileSync(path.join(folder, String(index)), ENCODINGS[encoding]!(STYLES[style]!(data)));
          return path.join(folder, String(index));
        });
        terminal.env['KUBECONFIG'] = paths.join(':');
        const before = view();
        const start = readFileSync(paths[0]!).subarray(0, 1);
        // With two files, the context begins in the second.
        terminal.env['KUBECONFIG'] = paths.at(-1);
        await merge('https://first.test');
        terminal.env['KUBECONFIG'] = paths.join(':');
        await merge('https://second.test');
        const after = view();
        expect(theirs(after)).toEqual(theirs(before));
        expect({ ...after, ...entries(after, true) }).toMatchObject({
          'current-context': OURS,
          clusters: [{ cluster: { server: 'https://second.test' } }],
          users: [{ user: { exec: { interactiveMode: 'Never' } } }],
          contexts: [{ context: { cluster: OURS, user: OURS } }],
        });
        expect(readFileSync(paths[0]!).subarray(0, 1)).toEqual(start);
      }),
      FUZZ,
    ),
  600_000,
);

test('fields that kubectl set on our entries survive a second merge', async () => {
  terminal.env['KUBECONFIG'] = path.join(terminal.cwd, 'config.yaml');
  await merge('https://first.test');
  kubectl('set-cluster', OURS, '--proxy-url=http://proxy.test');
  kubectl('set-context', OURS, '--namespace=shop');
  kubectl('set-credentials', OURS, '--exec-env=HTTPS_PROXY=http://proxy.test');
  const before = JSON.stringify(view());
  await merge('https://second.test');
  expect(JSON.stringify(view())).toBe(before.replace('first.test', 'second.test'));
});
