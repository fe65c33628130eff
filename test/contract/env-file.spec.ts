/** The scripts read and rewrite an `.env` that was edited by hand. The real Docker Compose judges the results. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../support/simulated-cloud';

/**
 * Stands in for a running installation and for the check of its Proxmox. The real Compose reads `.env`, but dies when it
 * is asked for the variable that `DIES_AT` names.
 */
const DOCKER = `#!/bin/sh
case "$*" in
'compose --file - '*)
  shift; config=$(cat)
  case $config in *"{$DIES_AT-}"*) exit 137 ;; esac
  printf '%s\\n' "$config" | docker-compose "$@" ;;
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

const READ = 'fail() { echo "$*" >&2; exit 1; }; . tools/env-file.sh; check_env; value_of VALUE';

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
  'BASE=a\nVALUE=${BASE},b',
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

test('add-proxmox.sh keeps the other lines byte for byte, and takes no setting from the shell', () => {
  const kept = `\uFEFF# é\r\n\n  export A = 'x\ny' # z\t\nBASE=link\nB="\${BASE}"\r\n${SETTINGS}`;
  writeFileSync(join(dir, '.env'), `${kept}PROXMOX_POOL=old\nCOMPOSE_PROFILES=\${BASE},https`);
  expect(run('env', 'COMPOSE_PROFILES=lab', 'sh', 'tools/add-proxmox.sh', 'https://pve')).toMatchObject({
    status: 0,
    stderr: '',
  });
  expect(readFileSync(join(dir, '.env'), 'utf8')).toBe(
    `${kept}COMPOSE_PROFILES=link,https,proxmox\nPROXMOX_URL=https://pve.example:8006\n`,
  );
});

test('print_env prints the values of the matching variables, and no line of another value', () => {
  writeFileSync(join(dir, '.env'), "P_B='$b \"c\"'\nOTHER='\nP_C=c\n'\nP_A=a\n");
  expect(run('sh', '-c', ". tools/env-file.sh; print_env 'P_.*'").stdout).toBe('P_A=a\nP_B=$b "c"\n');
});

test.each([
  ['PROXMOX_POOL="a\nb c"', 'would change other variables'],
  ["OTHER='a\nPROXMOX_POOL=b\n'", 'would change other variables'],
  ['PROXMOX_POOL=a\nOTHER=${PROXMOX_POOL-}', 'would change other variables'],
  ['OTHER="a', 'unterminated quoted value'],
  ['two words', 'line 3: key cannot contain a space'],
])('add-proxmox.sh refuses %j with "%s", and changes nothing', (line, message) => {
  writeFileSync(join(dir, '.env'), `${SETTINGS}${line}\n`);
  expect(addProxmox()).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
  expect(readFileSync(join(dir, '.env'), 'utf8')).toBe(`${SETTINGS}${line}\n`);
});

test.each(['COMPOSE_PROFILES', 'PROXMOX_POOL'])(
  'add-proxmox.sh changes nothing if Compose dies while it reads %s',
  (name) => {
    const text = `${SETTINGS}COMPOSE_PROFILES=https,link\nPROXMOX_POOL=old\n`;
    writeFileSync(join(dir, '.env'), text);
    const result = run('env', `DIES_AT=${name}`, 'sh', 'tools/add-proxmox.sh', 'https://pve');
    expect(readFileSync(join(dir, '.env'), 'utf8')).toBe(text);
    expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining(`could not read ${name}`) });
  },
);
