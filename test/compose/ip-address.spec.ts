/** An installation that has only an IP address, from `init.sh` to its restore on an empty host. The tests run in order. */
import { chromium } from 'playwright-core';
import { CHROMIUM_OPTIONS } from '../browser/support/browser';
import { until } from '../e2e/support/installation';
import { Checkout, SETTLE_MS } from './support/checkout';
import { commandsOf, HOST, LAN, WAIT_MS } from './support/shell';
import { Site } from './support/site';
import { fingerprintIn, Workstation } from './support/workstation';

jest.setTimeout(WAIT_MS);

let host = new Checkout('first');
const user = new Workstation();
const site = new Site(`https://${HOST}/`);
const trust = {
  AGENT_CA_URL: `https://${HOST}/api/v1/provider-ca`,
  NODE_EXTRA_CA_CERTS: `${user.dir}/quorate-ca.crt`,
};
let fingerprint = '';

const kubectl = (args: string): Promise<string> => user.run(`kubectl --request-timeout 10s ${args}`);
const expectServing = async (): Promise<void> => {
  await host.waitForDoctor();
  const kept = await until('kubectl works', SETTLE_MS, () =>
    kubectl('get configmap kept -o jsonpath={.data.key}'),
  );
  expect(kept).toBe('value');
};

afterAll(() => Promise.all([site.stop(), host.removeAll()]));

test('init.sh and up give an installation that passes doctor, with the printed ports and no demo tenant', async () => {
  const [init = '', up = ''] = (commandsOf('docs/how-to/deploy.md', 'Install with Compose')[0] ?? '').split(
    '\n',
  );
  await host.check();
  const output = await host.run(init.replace(/--backup-bucket \S+/, '--backups-on-this-host'));
  fingerprint = fingerprintIn(output);
  await host.run(`echo IMAGE_FACTORY_URL= >> .env; ${up}`);
  await host.waitForDoctor();
  const published = await host.run("docker ps --format '{{.Ports}}'");
  const open = [...published.matchAll(/0\.0\.0\.0:(\d+)->/g)].map(([, port]) => Number(port));
  expect(open.sort((a, b) => a - b)).toEqual([80, 443, 8081, 8443, 50000, 50180]);
  expect(output).toContain('TCP 80, 443, 8081, 8443 and 50000, and UDP 50180');
  expect(await host.sql('SELECT name FROM tenants')).toBe('platform');
});

test('the downloaded CLI has the published checksum, and logs in only with the right fingerprint', async () => {
  const printed = await user.logIn(fingerprint, host.setting('OPERATOR_TOKEN'));
  expect(printed.split('=')[1]?.replaceAll(':', '').toLowerCase()).toBe(fingerprint);
  const setup = await user.run(`curl -sf --cacert quorate-ca.crt https://${HOST}/api/v1/client-setup`);
  expect(setup).toContain(await user.run('sha256sum quorate | cut -c1-64'));
  const login = `XDG_CONFIG_HOME=$PWD/other ./quorate login https://${HOST} --token-stdin < token.txt`;
  await expect(user.run(login)).rejects.toThrow('--ca-fingerprint');
  await expect(user.run(`${login} --ca-fingerprint ${'0'.repeat(64)}`)).rejects.toThrow('nothing was sent');
});

test("a browser that trusts the root signs in, and Get the CLI shows this installation's login", async () => {
  await user.run(`mkdir -p .pki/nssdb
    certutil -d sql:.pki/nssdb -N --empty-password
    certutil -d sql:.pki/nssdb -A -t C,, -n quorate -i quorate-ca.crt`);
  const browser = await chromium.launch({ ...CHROMIUM_OPTIONS, env: { HOME: user.dir } });
  try {
    const page = await browser.newPage();
    await page.goto(`https://${HOST}`);
    await page.getByLabel('API token').fill(host.setting('OPERATOR_TOKEN'));
    await page.getByRole('button', { name: 'Sign in', exact: true }).click();
    await page.getByRole('button', { name: 'Get the CLI' }).click();
    expect(await page.getByText('quorate login').textContent()).toBe(
      `quorate login https://${HOST} --ca-fingerprint ${fingerprint}`,
    );
  } finally {
    await browser.close();
  }
});

test('a cluster on linked machines becomes Ready, and kubectl works with a kubeconfig that renews itself', async () => {
  site.startAgent('platform', host.setting('HIDDEN_PROVIDER_JOIN_TOKEN'), trust);
  await user.quorate('provider create workers');
  site.startAgent('workers', await user.quorate('provider token workers'), trust);
  await user.quorate(
    'offered-class create small --provider workers --cpus 2 --memory-gib 4 --default-quota 5 --accept-shared-network',
  );
  await user.quorate('tenant create acme');
  await user.run(
    `./quorate token create first --role admin --tenant acme | ./quorate login https://${HOST} --token-stdin`,
  );
  await user.quorate('cluster create shop --workers 1 --wait --timeout 5m');
  await user.quorate('cluster kubeconfig shop --merge');
  expect(user.read('.kube/config')).toContain(`${user.dir}/quorate`);
  expect(await kubectl('get nodes --no-headers')).toMatch(/^shop-\S+ +Ready/);
  await kubectl('create configmap kept --from-literal key=value');
});

test("a guessed token is limited by the client's own address, whatever it claims", async () => {
  const guesses = (from: string, claimed: string): string =>
    `curl -s -o /dev/null -w '%{http_code}\\n' --interface ${from} --cacert quorate-ca.crt -H "X-Forwarded-For: ${claimed}" -H 'Authorization: Bearer qt_wrong' 'https://${HOST}/api/v1/whoami?[1-20]'`;
  const answers = await user.run(`ip address add 192.0.2.3/24 dev lan
    for i in $(seq 50); do ${guesses('192.0.2.3', '10.0.0.$i')} & done; wait
    ${guesses(LAN, '192.0.2.3')}`);
  expect(answers.split('\n')).toContain('429');
  expect(new Set(answers.split('\n').slice(-20))).toEqual(new Set(['401']));
});

test('the cluster survives down and up, and a second init.sh changes nothing', async () => {
  const before = host.read('.env');
  expect(fingerprintIn(await host.run(`sh tools/init.sh ${HOST}`))).toBe(fingerprint);
  expect(host.read('.env')).toBe(before);
  await host.run('docker compose down; docker compose up -d');
  await expectServing();
});

test('an empty host restores the cluster and the CA from .env and a copy of the backups', async () => {
  const [, save = '', load = '', restore = ''] = commandsOf(
    'docs/how-to/restore-the-platform.md',
    'With Helm or Compose',
  );
  const admin = 'docker compose exec -T worker quorate-admin platform';
  await host.run(`${admin} backup; ${save}`);
  await host.removeAll();
  const lost = host;
  host = new Checkout('second');
  await host.check();
  await host.run(`cp ${lost.dir}/{.env,backups.tar} .; ${load}${restore}`);
  await expectServing();
  await until(
    'the cluster agrees with the records',
    SETTLE_MS,
    async () => /agrees/.exec(await host.run(`${admin} clusters`)) ?? undefined,
  );
  await host.run(`${admin} release --reason test`);
  await user.quorate('cluster delete shop --confirm shop --wait --timeout 5m');
  expect(site.configs()).toEqual([]);
});
