/** Which of its source's keys a cluster gets when it is created from a backup. */
import type { MachineSource } from '../../src/domain/clusters/cluster-spec';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { StoredClusterSecrets } from '../../src/infrastructure/secrets/stored-cluster-secrets';
import { newId } from '../../src/platform/ids';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BackupKeys } from '../../src/reconcile/backup/backup-keys';
import { createSecrets } from '../../src/reconcile/cluster/backups/execute-restore';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { A_SPEC, T0 } from '../support/a-cluster';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { clusterRows } from '../support/cluster-rows';
import { fixtureSecrets } from '../support/machine-config-fixtures';
import { stepTools } from '../support/step-tools';

const MANAGED = A_SPEC.controlPlane.source;
const OWN: MachineSource = { kind: 'machines', machineIds: [newId()] };

const unexpected = (): never => {
  throw new Error('creating secrets reads no backup');
};
const UNUSED = {
  archive: new BackupArchive(new DirectoryBackupStore('/nonexistent')),
  repository: { listKept: unexpected },
  snapshots: { status: unexpected, take: unexpected, upload: unexpected },
};

let api: TestApi;
beforeAll(async () => {
  api = await createTestApi();
});
afterAll(() => api.close());

test.each([
  ['own', OWN],
  ['managed', MANAGED],
])(
  'a copy on %s machines gets the Secrets key, and not the signing key that 0.8.0 stored with the backups',
  async (_where, source) => {
    const name = `copy-${newId().slice(-8)}`;
    const token = await api.token('acme', 'admin');
    await api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: { template: managedTemplate(name) },
    });
    const { rows } = await api.sql.query<{ id: string }>('SELECT id FROM clusters WHERE name = $1', [name]);
    const id = rows[0]?.id ?? '';
    const store = api.app.get(SecretRepository, { strict: false });
    const keys = new BackupKeys(store);
    const restore = {
      clusterId: newId(),
      backupId: 'b',
      takenAt: T0,
      at: T0,
      by: 'ann',
      reason: '',
      formerNodes: [],
    };
    const { secretboxEncryptionSecret, certs } = fixtureSecrets;
    const stored = {
      dataKey: '',
      secretboxEncryptionSecret,
      k8sServiceAccountKey: certs.k8sServiceAccountKey,
    };
    await store.putIfAbsent(`backup:${restore.clusterId}`, Buffer.from(JSON.stringify(stored)));
    const serviceAccountKeys = { take: () => Promise.resolve('new key') };
    const secrets = new StoredClusterSecrets({ store, serviceAccountKeys, now: () => new Date() });
    const spec = { ...A_SPEC, controlPlane: { ...A_SPEC.controlPlane, source } };

    await createSecrets(
      stepTools({ secrets, backups: { ...UNUSED, keys } }),
      clusterRows({ cluster: { id, spec, restore } }),
    );

    expect(await secrets.load(id)).toMatchObject({
      secretboxEncryptionSecret,
      certs: { k8sServiceAccountKey: 'new key' },
    });
  },
);
