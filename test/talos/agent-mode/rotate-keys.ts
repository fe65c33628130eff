/** The stage in which a rotation also replaces the service-account signing key and the aggregator CA. */
import assert from 'node:assert/strict';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { HOUR_MS, MINUTE_MS } from '../../../src/domain/shared/units';
import { CLUSTER } from '../template';
import type { TestCluster } from '../test-cluster';
import { list, waitForAddOns } from './add-ons';
import { readBootIds, waitForControlPlane, type AgentRun } from './agent-run';
import { loadSecrets, probe, reachMachines, readFile } from './direct-access';
import {
  expectAnswers,
  obtainCredentials,
  TOKEN_SECRET_PREFIX,
  type KeyCredentials,
} from './key-credentials';
import { rotateCa } from './rotate-ca';
import { isSignedWith, tokenFilesOf, type PodWithVolumes } from './tokens';

const FLAG = '--replace-signing-key';
/** For how long Quorate keeps the old key after every machine has switched to the new one. */
const OVERLAP_MS = HOUR_MS;

export async function rotateKeys(run: AgentRun): Promise<void> {
  const { cluster, writers } = run;
  await waitForControlPlane(cluster);
  const bootIds = await readBootIds(cluster);
  const refusals = await writers.countRefusals();
  const old = await obtainCredentials(cluster, await loadSecrets(cluster.installation));
  await expectAnswers(run, old, 200);
  const preview = await cluster.cli('cluster', 'rotate-ca', CLUSTER, '--reason', 'test', FLAG, '--dry-run');
  assert.match(preview, new RegExp(`default/${TOKEN_SECRET_PREFIX}`), 'The preview lists no token Secret.');
  await Promise.all([rotateCa(run, FLAG), checkOverlap(run, old)]);
  await expectAnswers(run, old, 401);
  await expectAnswers(run, await obtainCredentials(cluster, await loadSecrets(cluster.installation)), 200);
  assert.equal(
    await writers.countRefusals(),
    refusals,
    "A writer's token was refused. See logs/writes-*.log.",
  );
  assert.deepEqual(await readBootIds(cluster), bootIds, 'A machine was rebooted or replaced.');
}

/** While the new keys sign and the old ones are still accepted, the add-ons work and the kubelets renew all tokens. */
async function checkOverlap(run: AgentRun, old: KeyCredentials): Promise<void> {
  const { cluster } = run;
  const switchedAt = await cluster.eventually('every machine to switch to the new keys', async () => {
    const [row] = await cluster.installation.sql<{ at: string | null }>(
      `SELECT ca_rotation->>'switchedAt' AS at FROM clusters WHERE name = $1`,
      [CLUSTER],
    );
    assert.ok(row?.at, 'The rotation has not recorded the switch.');
    return Date.parse(row.at);
  });
  cluster.forgetKubeconfig();
  await expectAnswers(run, old, 200);
  await waitForAddOns(cluster);
  const secrets = await loadSecrets(cluster.installation);
  cluster.startStage(OVERLAP_MS);
  const tokens = await cluster.eventually('the kubelets to renew all tokens', () =>
    assertRenewed(cluster, secrets),
  );
  cluster.startStage();
  const minutes = Math.round((Date.now() - switchedAt) / MINUTE_MS);
  cluster.report(
    `All ${tokens} tokens of pods have the new key ${minutes} min after the switch. ` +
      `The test skips the rest of the hour by moving switchedAt back in its database.`,
  );
  await skipOverlap(cluster, new Date(switchedAt - OVERLAP_MS));
}

/** Reads the projected tokens of all running pods from their workers, and returns their number. */
async function assertRenewed(cluster: TestCluster, { certs }: SecretsBundle): Promise<number> {
  let count = 0;
  for (const worker of await reachMachines(cluster.installation, 'worker')) {
    const { nodeName } = await probe(worker);
    const path = `/api/v1/pods?fieldSelector=status.phase=Running,spec.nodeName=${nodeName}`;
    const files = (await list<PodWithVolumes>(cluster, path)).flatMap(tokenFilesOf);
    assert.notEqual(files.length, 0, `No pod on ${worker.ref} has a token.`);
    for (const file of files) {
      const token = await readFile(worker, file);
      assert.ok(isSignedWith(token, certs.k8sServiceAccountKey), `${file} on ${worker.ref} has the old key.`);
    }
    count += files.length;
  }
  return count;
}

/** Repeats the change, because a reconcile that has already read the row may write it back. */
function skipOverlap(cluster: TestCluster, switchedAt: Date): Promise<void> {
  const { installation } = cluster;
  return cluster.eventually('the last phase to begin', async () => {
    await installation.sql(
      `UPDATE clusters SET ca_rotation = jsonb_set(ca_rotation, '{switchedAt}', to_jsonb($2::text))
       WHERE name = $1 AND ca_rotation->>'switchedAt' > $2`,
      [CLUSTER, switchedAt.toISOString()],
    );
    assert.ok((await loadSecrets(installation)).former === undefined, 'The old keys are still accepted.');
  });
}
