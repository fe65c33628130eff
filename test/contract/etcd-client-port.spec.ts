/** Metrics, compaction and promotion on a real etcd that requires client certificates, as under Talos. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { MachineFacts } from '../../src/domain/machines/machine-facts';
import { etcdAt, requestComponent } from '../../src/infrastructure/monitoring/component-request';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { TalosEtcdMaintenance } from '../../src/infrastructure/talos/talos-etcd-maintenance';
import { freePort } from '../support/free-port';
import { newSecrets, temporaryDirectory, until } from '../support/simulated-cloud';

test('reads the quota, compacts twice without an error, and promotes no learner that lags', async () => {
  const { dir, remove } = temporaryDirectory();
  const secrets = await newSecrets();
  const clientPort = await freePort();
  const peerPort = await freePort();
  const ca = await CertificateAuthority.load(secrets.certs.etcd);
  const leaf = await ca.issue({
    commonName: 'node',
    dnsNames: ['localhost'],
    ipAddresses: ['127.0.0.1'],
    usage: 'both',
    now: new Date(),
    ttlMs: 3_600_000,
  });
  Object.entries({ ...leaf, ca: secrets.certs.etcd.crt }).forEach(([name, pem]) =>
    writeFileSync(join(dir, name), pem),
  );
  const client = `https://127.0.0.1:${clientPort}`;
  const peer = `http://127.0.0.1:${peerPort}`;
  const etcd = spawn(
    'etcd',
    [
      '--client-cert-auth',
      '--cert-file=crt',
      '--key-file=key',
      '--trusted-ca-file=ca',
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
      '--quota-backend-bytes=5000000',
    ],
    { cwd: dir, stdio: 'ignore' },
  );
  const exited = once(etcd, 'exit');
  try {
    const identities = new ClientIdentities(() => new Date());
    const maintenance = new TalosEtcdMaintenance(identities);
    const target = {
      talosEndpoint: `127.0.0.1:${clientPort}`,
      kubernetesEndpoint: '',
      role: 'control-plane',
      secrets,
    } as const;
    const facts: MachineFacts = {
      contact: 'configured',
      etcd: { memberId: '', members: [], isLearner: false, alarms: [], clientPort },
    };
    expect(await until('etcd serves', () => maintenance.readQuota(target, facts))).toBe(5_000_000);
    await until('etcd compacts', () => maintenance.compact(target, facts).then(() => true));
    await expect(maintenance.compact(target, facts)).resolves.toBeUndefined();

    const { body } = await requestComponent(
      etcdAt(target.talosEndpoint, { clientPort }, await identities.etcdClient(secrets)),
      {
        path: '/v3/cluster/member/add',
        body: { peerURLs: [`http://127.0.0.1:${await freePort()}`], isLearner: true },
        signal: AbortSignal.timeout(15_000),
      },
    );
    const { header, member } = (await json(body)) as {
      header: { member_id: string };
      member: { ID: string };
    };
    const promote = (id: string): Promise<void> =>
      maintenance.promote(target, facts, BigInt(id).toString(16));
    await expect(promote(member.ID)).rejects.toThrow();
    await expect(promote(header.member_id)).resolves.toBeUndefined();
  } finally {
    etcd.kill('SIGKILL');
    await exited;
    remove();
  }
});
