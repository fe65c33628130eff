/** The scripts read and rewrite an `.env` that was edited by hand. The real Docker Compose judges the results. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../support/simulated-cloud';

/** Stands in for a running installation and for the check of its Proxmox. */
const DOCKER = `#!/bin/sh
case "$*" in
*--format*) echo healthy ;;
*'ps -q'*) echo api ;;
*add-proxmox/main.js*) echo PROXMOX_URL=https://pve.example:8006 ;;
*'provider list'*) printf 'embedded Healthy\\nworkers Healthy\\n' ;;
esac
`;

const { dir, remove } = temporaryDirectory();
beforeAll(() => {
  for (const file of ['tools/add-proxmox.sh', 'tools/env-file.sh']) {
    cpSync(join(__dirname, '../..', file), join(dir, file));
  }
  mkdirSync(join(dir, 'bin'));
  writeFileSync(join(dir, 'bin/docker'), DOCKER, { mode: 0o755 });
  const services = Object.fromEntries(
    ['https', 'link', 'proxmox'].map((name) => [name, { image: name, profiles: [name] }]),
  );
  const api = { image: 'api', labels: { value: '${VALUE-}' } };
  writeFileSync(join(dir, 'compose.yaml'), JSON.stringify({ name: 'a', services: { api, ...services } }));
});
afterAll(remove);

const run = (program: string, ...args: string[]): SpawnSyncReturns<string> =>
  spawnSync(program, args, {
    cwd: dir,
    encoding: 'utf8',
    env: { PATH: `${dir}/bin:${process.env['PATH']}`, HOME: dir, PROXMOX_TOKEN: 'a@pve!b=c' },
  });

function composed(): Record<string, { labels?: { value: string } }> {
  const { stdout, stderr, error } = run('docker-compose', 'config', '--format', 'json');
  expect(error ?? stderr).toBe('');
  return (JSON.parse(stdout) as { services: ReturnType<typeof composed> }).services;
}

const READ = 'fail() { echo "$*" >&2; exit 1; }; . tools/env-file.sh; check_env VALUE; value_of VALUE';

test.each([
  'VALUE=a,b',
  'VALUE=a,b # what runs here',
  'VALUE=a#b',
  'VALUE=a\t# b',
  'VALUE=a b  ',
  'VALUE=',
  'VALUE= # nothing',
  '  VALUE = a',
  'VALUE: a',
  'export VALUE=a',
  '\uFEFFVALUE=a\r\nOTHER=b\r',
  'VALUE="a # b" # c',
  "VALUE='a # $b \\t' # c",
  "VALUE='it\\'s'",
  'VALUE="a\\"b"',
  'VALUE="a\\nb"',
  'VALUE="a\nb"',
  'VALUE=a=b\\c',
  'VALUE=a\nVALUE=b',
  '# VALUE=a\nVALUE_2=b',
  "VALUE=a\nOTHER='first\nVALUE=b\nlast'",
  'VALUE=a\nOTHER="${VALUE} \\\\"\nHOME',
])('the scripts read %j as Compose does', (text) => {
  writeFileSync(join(dir, '.env'), `${text}\n`);
  const { stdout, stderr } = run('sh', '-c', READ);
  // Compose prints its config with each $ doubled.
  const value = composed()['api']?.labels?.value.replaceAll('$$', '$').replaceAll('\n', '\\n');
  expect({ value: stdout.replace(/\n$/, ''), stderr }).toEqual({ value, stderr: '' });
});

const SETTINGS = 'LINK_URL=https://q.example\nOPERATOR_TOKEN=qt_a\n';
const addProxmox = (): SpawnSyncReturns<string> =>
  run('sh', 'tools/add-proxmox.sh', 'https://pve.example:8006');

test.each([
  'COMPOSE_PROFILES=https,link # the public endpoints',
  "export COMPOSE_PROFILES='https, link'\r",
  'COMPOSE_PROFILES: "https,link,proxmox"',
])('after add-proxmox.sh on %j, Compose runs those profiles and proxmox', (line) => {
  writeFileSync(join(dir, '.env'), `${SETTINGS}${line}`);
  expect(addProxmox()).toMatchObject({ status: 0, stderr: '' });
  expect(Object.keys(composed())).toEqual(['api', 'https', 'link', 'proxmox']);
});

test.each([
  ['COMPOSE_PROFILES=${BASE},link', 'line 3 (COMPOSE_PROFILES) has a $'],
  ['COMPOSE_PROFILES', 'line 3 (COMPOSE_PROFILES) has no value'],
  ['COMPOSE_PROFILES="https"link', 'line 3 (COMPOSE_PROFILES) has text after'],
  ['OTHER="a', 'line 3 (OTHER) has a quote that is never closed'],
  ['two words', 'line 3 is not of the form'],
])('add-proxmox.sh refuses %j with "%s", and changes nothing', (line, message) => {
  writeFileSync(join(dir, '.env'), `${SETTINGS}${line}\n`);
  expect(addProxmox()).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
  expect(readFileSync(join(dir, '.env'), 'utf8')).toBe(`${SETTINGS}${line}\n`);
});
