// The worker's CPU time per backup in a fleet of one-machine clusters with 20 MB of etcd each: real PostgreSQL, TLS, gRPC
// and files, with the machine in another process. All clusters are due, and a sample of the backups is measured.
import { fork } from 'node:child_process';
import { createCipheriv, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { objects, snapshot } from './backup-stream.mjs';
import { startDatabase } from './database.mjs';
import { progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { v7 } = require('uuid');
const { DirectoryBackupStore } = require('../dist/infrastructure/backup/directory-backup-store.js');
const { CertificateAuthority } = require('../dist/infrastructure/pki/certificate-authority.js');
const {
  PrismaBackupScheduleRepository,
} = require('../dist/infrastructure/prisma/backups/prisma-backup-schedule.repository.js');
const { SystemPrisma } = require('../dist/database/prisma/prisma-clients.js');
const { WrappingKey } = require('../dist/infrastructure/secrets/envelope.js');
const {
  PrismaSecretRepository,
} = require('../dist/infrastructure/prisma/secrets/prisma-secret.repository.js');
const { GrpcEtcdSnapshots } = require('../dist/infrastructure/talos/grpc-etcd-snapshots.js');
const { BackupArchive } = require('../dist/reconcile/backup/backup-archive.js');
const { BackupKeys } = require('../dist/reconcile/backup/backup-keys.js');
const { BackupWorker } = require('../dist/reconcile/backup/backup-worker.js');

const INTERVAL_MS = 300_000;
const TENANTS = 20;
const WARM_UP = 8;
const log = { debug() {}, info() {}, warn: console.error, error: console.error };
const now = () => new Date();

/** CPU time of all threads of this process, in milliseconds. */
function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** @type {(admin: import('pg').Client, count: number, talosEndpoint: string) => Promise<void>} */
async function addClusters(admin, count, talosEndpoint) {
  const source = { kind: 'managed', provider: 'default', size: 'xs' };
  const spec = {
    talosVersion: '1.13.9',
    kubernetesVersion: '1.36.3',
    features: { backupIntervalSeconds: 3600 },
    controlPlane: { source },
  };
  const etcd = { memberId: 'a', leaderId: 'a', isLearner: false, alarms: [], members: [] };
  await admin.query(
    `INSERT INTO tenants (id, name, display_name, kind)
     SELECT gen_random_uuid(), 't' || n, '', CASE n WHEN 0 THEN 'platform' ELSE 'tenant' END FROM generate_series(0, ${TENANTS}) n`,
  );
  await admin.query(
    `INSERT INTO clusters (id, tenant_id, name, spec, template_text, created_with_talos, endpoint_host, bootstrapped_at)
     SELECT gen_random_uuid(), t.id, 'c' || n, $2, '', '1.13.9', 'c' || n, now()
     FROM generate_series(1, $1::int) n JOIN tenants t ON t.name = 't' || (1 + n % ${TENANTS})`,
    [count, spec],
  );
  await admin.query(
    `INSERT INTO machine_sets (id, tenant_id, cluster_id, name, role, source_kind, source, replicas)
     SELECT id, tenant_id, id, 'control-planes', 'control-plane', 'managed', $1, 1 FROM clusters`,
    [source],
  );
  await admin.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, facts)
     SELECT id, tenant_id, tenant_id, id, $1, $1, id, id, $2 FROM clusters`,
    [talosEndpoint, { contact: 'configured', etcd, kubernetesReady: true }],
  );
}

/** CPU milliseconds per backup, after a warm-up. */
async function measureWorker(tools, sample) {
  let ended = 0;
  let start = 0;
  let worker;
  try {
    return await new Promise((resolve, reject) => {
      const onEnd = (outcome) => {
        ended += 1;
        if (outcome !== 'taken') reject(new Error(`a backup ended as ${outcome}`));
        if (ended === WARM_UP) start = cpuMs();
        if (ended === WARM_UP + sample) resolve((cpuMs() - start) / sample);
      };
      worker = new BackupWorker({ ...tools, log: { ...log, warn() {} }, ended: onEnd });
      worker.poll().catch(reject);
    });
  } finally {
    await worker.stop();
  }
}

/** CPU milliseconds to compress, encrypt and write the same bytes with Node's own streams. */
async function measureBaseline(file, chunks, rounds) {
  const start = cpuMs();
  for (let round = 0; round < rounds; round += 1) {
    const cipher = createCipheriv('aes-256-gcm', randomBytes(32), randomBytes(12));
    await pipeline(chunks, createGzip({ level: 1 }), cipher, fs.createWriteStream(file));
  }
  return (cpuMs() - start) / rounds;
}

export const SMOKE = { clusters: 20, sample: 4, etcdBytes: 2 ** 20 };

export async function run({
  clusters = 1000,
  sample = Number(process.env.BENCH_BACKUP_SAMPLE ?? 100),
  etcdBytes = 20e6,
} = {}) {
  const dir = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-bench-'));
  const database = await startDatabase();
  const machine = fork(path.join(import.meta.dirname, 'fake-machines.mjs'), { serialization: 'advanced' });
  const prisma = new SystemPrisma({ url: database.systemUrl, poolSize: 10 });
  try {
    const chunks = [];
    for await (const chunk of snapshot(objects(), etcdBytes)) chunks.push(Buffer.from(chunk));
    const ca = await CertificateAuthority.create({ kind: 'ed25519', organization: 'talos', now: now() });
    machine.send({ crt: ca.crt, key: ca.key, snapshot: chunks });
    await addClusters(
      database.admin,
      clusters,
      await new Promise((resolve) => machine.once('message', resolve)),
    );
    const tools = {
      repository: new PrismaBackupScheduleRepository(prisma),
      archive: new BackupArchive(new DirectoryBackupStore(dir)),
      keys: new BackupKeys(new PrismaSecretRepository(prisma, new WrappingKey(randomBytes(32)))),
      secrets: { load: async () => ({ certs: { os: ca } }) },
      snapshots: new GrpcEtcdSnapshots(now),
      now,
      newId: v7,
    };
    progress(`Backing up ${sample} of ${clusters} clusters`);
    const worker = await measureWorker(tools, sample);
    progress('Running the baseline');
    const baseline = await measureBaseline(path.join(dir, 'plain'), chunks, Math.ceil(sample / 5));
    return [
      report(`worker CPU per backup of ${Math.round(etcdBytes / 1e6)} MB`, `${Math.round(worker)} ms`),
      report(
        "over node's own gzip and cipher in a pipe",
        `${(worker / baseline).toFixed(2)}x`,
        `that is ${Math.round(baseline)} ms, without transfer, hash and read-back`,
      ),
      report(
        'clusters that one core backs up every 5 minutes',
        String(Math.floor(INTERVAL_MS / worker)),
        'target 1000',
      ),
    ];
  } finally {
    machine.kill();
    await prisma.$disconnect();
    await database.stop();
    fs.rmSync(dir, { recursive: true, force: true });
  }
}
