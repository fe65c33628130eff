// The cost of 2,000 idle one-machine clusters, probed once a minute over real TLS and gRPC. A round is one minute on the
// benchmark's own clock, so its CPU time over 60 s is the share of a core. The hourly reconcile is not included.
import { fork } from 'node:child_process';
import { createRequire } from 'node:module';
import path from 'node:path';
import { startDatabase } from './database.mjs';
import { median, progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { v7 } = require('uuid');
const { CertificateAuthority } = require('../dist/infrastructure/pki/certificate-authority.js');
const { ClientIdentities } = require('../dist/infrastructure/talos/connection/client-identities.js');
const { GrpcMachineWatches } = require('../dist/infrastructure/talos/grpc-machine-watches.js');
const { ReconcilePool } = require('../dist/infrastructure/prisma/reconcile/reconcile-pool.js');
const { PgLeaseRepository } = require('../dist/infrastructure/prisma/reconcile/reconcile-leases.js');
const { IdleWatch } = require('../dist/reconcile/runtime/idle-watch.js');

const ROUNDS = 5;
const MINUTE = 60_000;
const log = { debug() {}, info() {}, warn: console.error, error: console.error };
const megabytes = () => Math.round(process.memoryUsage().rss / 2 ** 20);

export const SMOKE = { clusters: 5 };

export async function run({ clusters = Number(process.env.BENCH_IDLE_CLUSTERS ?? 2000) } = {}) {
  const empty = megabytes();
  const database = await startDatabase();
  const machines = fork(path.join(import.meta.dirname, 'fake-machines.mjs'));
  const pool = new ReconcilePool({ url: database.systemUrl, poolSize: 4 });
  try {
    const os = await CertificateAuthority.create({
      kind: 'ed25519',
      organization: 'talos',
      now: new Date(),
    });
    machines.send({ crt: os.crt, key: os.key });
    const talosEndpoint = await new Promise((resolve) => machines.once('message', resolve));
    const target = { talosEndpoint, role: 'control-plane', secrets: { certs: { os } } };

    const keys = Array.from({ length: clusters }, () => `cluster:${v7()}`);
    await database.admin.query(
      `INSERT INTO reconcile_keys (key, tenant_id, fence, due_at)
       SELECT key, $2, 1, now() + interval '1 hour' FROM unnest($1::text[]) AS key`,
      [keys, v7()],
    );
    let statements = 0;
    pool.on('acquire', () => (statements += 1));
    let now = 0;
    const passes = [];
    const idle = new IdleWatch({
      keys: new PgLeaseRepository(pool),
      queue: { enqueue: async (due) => void passes.push(...due) },
      log,
      clock: () => now,
    });
    const watches = new GrpcMachineWatches(new ClientIdentities(() => new Date()));
    for (const key of keys) {
      const lease = { key, id: key, tenantId: '', owner: 'bench', fence: 1n };
      idle.keep(lease, await watches.watch(target, { wholeCluster: false }), 10 * ROUNDS * MINUTE);
    }
    const round = async () => {
      now += MINUTE;
      progress(`Probing ${clusters} clusters, minute ${now / MINUTE}`);
      const before = process.cpuUsage();
      await idle.probeDue();
      const { user, system } = process.cpuUsage(before);
      return (user + system) / 1000 / MINUTE;
    };
    await round(); // connects
    const first = megabytes();
    statements = 0;
    const shares = [];
    for (let n = 0; n < ROUNDS; n += 1) shares.push(await round());
    const last = megabytes();
    await idle.stop();
    if (passes.length > 0) throw new Error(`${passes.length} machines were unhealthy`);
    return [
      report(
        `${clusters} idle clusters, share of one core`,
        `${(median(shares) * 100).toFixed(1)} %`,
        'target < 5 %; an empty process: 0 %',
      ),
      report(
        'SQL statements per second',
        (statements / ROUNDS / 60).toFixed(2),
        `target < 20; one for each 5 s at most, and the hourly passes`,
      ),
      report(
        'memory, first minute and last',
        `${first} / ${last} MB`,
        `${(last / first).toFixed(2)}x, target flat; an empty process: ${empty} MB`,
      ),
    ];
  } finally {
    machines.kill();
    await pool.end();
    await database.stop();
  }
}
