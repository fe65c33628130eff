/** The certificate sources of an installation that has a DNS name. */
import { writeFileSync } from 'node:fs';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { until } from '../e2e/support/installation';
import { Checkout, SETTLE_MS } from './support/checkout';
import { commandsOf, LAN, Shell, WAIT_MS } from './support/shell';

jest.setTimeout(WAIT_MS);

const NAME = 'quorate.example.com';
const lan = new Shell('acme', 'lan');
let host: Checkout;

beforeEach(async () => {
  host = new Checkout('named');
  await host.check();
  const now = new Date();
  const root = await CertificateAuthority.create({ kind: 'p256', organization: 'Company', now });
  const ca = await CertificateAuthority.load(root);
  const leaf = await ca.issue({
    commonName: NAME,
    dnsNames: [NAME],
    ipAddresses: [LAN],
    usage: 'server',
    now,
    ttlMs: 3_600_000,
  });
  for (const [file, text] of Object.entries({
    'root.crt': root.crt,
    'server.crt': leaf.crt,
    'server.key': leaf.key,
  })) {
    writeFileSync(`${lan.dir}/${file}`, text);
  }
  await host.run(`cp ${lan.dir}/root.crt .`);
});

afterEach(() => host.removeAll());

const endpointTrusting = (root: string): Promise<string> =>
  until(`a certificate of ${root} is served`, SETTLE_MS, () =>
    lan.run(
      `curl -sSf --cacert ${root} https://${NAME}/api/v1/client-setup -o setup.json; jq -r .endpoint setup.json`,
    ),
  );

test('with ACME there is no certificate while the server is down, and then one from Pebble', async () => {
  await host.run(commandsOf('docs/how-to/https.md', 'Choose the certificate')[0] ?? '');
  await until('Caddy has failed to get a certificate', SETTLE_MS, () =>
    host.run('docker compose logs https | grep "could not get certificate from issuer"'),
  );
  await expect(lan.run(`curl -sS https://${NAME}`)).rejects.toThrow('alert internal error');

  const listeners = {
    listenAddress: `${LAN}:14000`,
    managementListenAddress: `${LAN}:15000`,
    httpPort: 80,
    tlsPort: 443,
  };
  writeFileSync(
    `${lan.dir}/pebble.json`,
    JSON.stringify({ pebble: { ...listeners, certificate: 'server.crt', privateKey: 'server.key' } }),
  );
  const pebble = lan.start('pebble', 'pebble -config pebble.json', {
    PEBBLE_VA_NOSLEEP: '1',
    PEBBLE_WFE_NONCEREJECT: '0',
  });
  try {
    await until('Pebble runs', SETTLE_MS, () =>
      lan.run(`curl -sSf --cacert root.crt -o pebble.crt https://${LAN}:15000/roots/0`),
    );
    await host.run('docker compose restart https');
    expect(await endpointTrusting('pebble.crt')).toBe(`https://${NAME}`);
  } finally {
    pebble.kill();
  }
});

test("with --tls own, the operator's certificate is served", async () => {
  await host.run(`mkdir tls; cp ${lan.dir}/server.* tls
    sh tools/init.sh ${NAME} --tls own --root root.crt --backups-on-this-host
    docker compose up -d https api`);
  expect(await endpointTrusting('root.crt')).toBe(`https://${NAME}`);
});
