// Started by link.mjs as the first process of new namespaces, so that everything it starts ends with it.
import { execSync, spawn } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { credentials } from '@grpc/grpc-js';
import { startDatabase } from './database.mjs';
import { median, progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { secretKeys } = require('../dist/app/secret-keys.js');
const { ProvisionServiceClient } = require('../dist/generated/proto/talos/link/link.js');
const { LinkKeys } = require('../dist/modules/link/link-keys.js');
const { dialDirectly, dialMachine, useLinkDialer } = require('../dist/platform/network/machine-dialer.js');

const { peers, streamMib, settleMs } = JSON.parse(process.argv[2] ?? '{}');
const SENDER = `require('net').createServer((s) => s.end(Buffer.alloc(${streamMib} << 20))).listen(50000, console.log)`;

/** @param {string} script */
const sh = (script) => execSync(`set -e\n${script}`, { encoding: 'utf8' }).trim();

if (process.pid !== 1) throw new Error('Run this with: npm run bench -- link');
sh(`mount -t tmpfs none /run; ip link set lo up
  ip netns add machine; ip link add wan type veth peer name wan netns machine
  ip address add 192.0.2.1/24 dev wan; ip link set wan up
  ip -n machine address add 192.0.2.2/24 dev wan; ip -n machine link set wan up`);

const { admin, systemUrl, stop } = await startDatabase();
const env = {
  PATH: process.env.PATH,
  ROLES: 'link',
  LINK_URL: 'grpc://192.0.2.1:8090',
  LINK_DIALER_ADDRESS: '127.0.0.1:8091',
  DATABASE_URL: systemUrl.replace('quorate_system:system', 'quorate_app:app'),
  DATABASE_SYSTEM_URL: systemUrl,
  SECRETS_KEY: randomBytes(32).toString('base64'),
};
const tenant = randomUUID();
await admin.query(
  `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'platform', '', 'platform')`,
  [tenant],
);
const server = spawn(process.execPath, [require.resolve('../dist/main.js')], {
  env,
  stdio: ['ignore', 'ignore', 'inherit'],
});
const client = new ProvisionServiceClient('127.0.0.1:8090', credentials.createInsecure(), {
  'grpc.max_reconnect_backoff_ms': 1000,
});
await promisify(client.waitForReady).call(client, Date.now() + 180_000);
const [secret] = (await admin.query(`SELECT * FROM secrets WHERE name = 'link'`)).rows;
const keys = new LinkKeys(secretKeys(env).current.open(secret.id, secret.key_id, secret.envelope));

/** @param {string} nodePublicKey */
async function join(nodePublicKey) {
  const id = randomUUID();
  await admin.query(
    `INSERT INTO machine_join_tokens (id, tenant_id, labels, created_by, expires_at) VALUES ($1, $2, '{}', 'bench', now() + '1h')`,
    [id, tenant],
  );
  return promisify(client.provision).call(client, {
    nodeUuid: randomUUID(),
    nodePublicKey,
    joinToken: keys.token('join', id),
  });
}

/** After a few rounds of the role's periodic work. */
async function residentMb() {
  await sleep(settleMs);
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${server.pid}/status`, 'utf8'))[1]) / 1000;
}

const link = await join(sh('wg genkey | tee /run/key | wg pubkey'));
await admin.query(
  `UPDATE machine_links SET identified = true; UPDATE machines SET hardware = '{}', facts = '{"contact": "maintenance"}'`,
);
sh(`ip netns exec machine wireguard-go siderolink >/dev/null 2>&1
  ip -n machine link set siderolink mtu 1280 up; ip -n machine address add ${link.nodeAddressPrefix} dev siderolink nodad
  wg set siderolink private-key /run/key peer ${link.serverPublicKey} endpoint ${link.serverEndpoint[0]} allowed-ips ${link.serverAddress} persistent-keepalive 25`);
await once(spawn('ip', ['netns', 'exec', 'machine', process.execPath, '-e', SENDER]).stdout, 'data');

progress(`Joining ${peers} peers`);
const before = await residentMb();
for (let count = 0; count < peers; count++) await join(randomBytes(32).toString('base64'));
const after = await residentMb();

/** @param {(target: {host: string, port: number}, timeoutMs: number) => Promise<import('node:net').Socket>} dial */
async function mibPerSecond(dial) {
  const started = performance.now();
  const socket = await dial({ host: link.nodeAddressPrefix.replace('/64', ''), port: 50_000 }, 10_000);
  await once(socket.resume(), 'end');
  return socket.bytesRead / 2 ** 20 / ((performance.now() - started) / 1000);
}

progress('Streaming');
useLinkDialer(env);
// The dialer accepts the machine after the role's next peer sync.
for (let attempt = 0; attempt < 60 && !(await mibPerSecond(dialMachine).catch(() => 0)); attempt++)
  await sleep(500);
const runs = [];
while (runs.length < 5)
  runs.push({ bare: await mibPerSecond(dialDirectly), dialed: await mibPerSecond(dialMachine) });
await stop();
console.log(
  JSON.stringify([
    report(
      'stream through the dialer',
      `${median(runs.map(({ bare, dialed }) => dialed / bare)).toFixed(2)}x bare WireGuard`,
      `bare: ${Math.round(median(runs.map(({ bare }) => bare)))} MiB/s; target 0.5x`,
    ),
    report(
      `memory per peer, ${peers} peers`,
      `${((after - before) / peers).toFixed(3)} MB`,
      `${Math.round(before)} to ${Math.round(after)} MB; target 0.25 MB`,
    ),
  ]),
);
process.exit(0);
