/** A cluster with a real API server follows Kubernetes 1.34, and is patched in its maintenance window. */
import { Webhook } from 'standardwebhooks';
import { WebhookReceiver } from '../fakes/webhook-receiver';
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

interface Notification {
  readonly type: string;
  readonly data: { readonly cluster: string; readonly detail: string };
}

let installation: Installation;
let receiver: WebhookReceiver;

const sh = (script: string, files = {}): Promise<string> => shell(installation, script, files);
const json = async <T>(command: string): Promise<T> => JSON.parse(await sh(`${command} -o json`)) as T;
const served = async (): Promise<string> =>
  (
    await until('the API server answers', READY_MS, () =>
      json<{ serverVersion: { gitVersion: string } }>('kubectl version'),
    )
  ).serverVersion.gitVersion;

const template = (opensAt: Date): string => `kind: Cluster
name: shop
kubernetes: { version: v1.34 }
talos: { version: v1.13.9 }
maintenanceWindow: { start: "${opensAt.toISOString().slice(11, 16)}", timeZone: UTC, duration: 1h }
---
kind: ControlPlane
managed: { enabled: true, size: xs }`;

beforeAll(async () => {
  receiver = await WebhookReceiver.start();
  installation = await startRealInstallation({
    PREFERRED_KUBERNETES_RELEASES: '1.34.0',
    TENANT_BUCKET_NETWORKS: '127.0.0.0/8',
  });
});
afterAll(async () => {
  await receiver.stop();
  await installation.remove();
});

test('a newer patch release waits for the window, follows a backup, leaves no diff, and is announced in signed notifications', async () => {
  const { signingSecret } = await json<{ signingSecret: string }>(
    `quorate webhook create pager --url ${receiver.url}`,
  );
  const notified = (type: string): Promise<Notification> =>
    until(type, READY_MS, () =>
      receiver.requests
        .map(({ body, headers }) => new Webhook(signingSecret).verify(body, headers) as Notification)
        .find((one) => one.type === type),
    );
  const sync = (opensAt: Date): Promise<string> =>
    sh('quorate template sync -f template --wait --timeout 10m', { template: template(opensAt) });
  await sync(new Date(Date.now() + 6 * 3_600_000));
  await sh('quorate cluster kubeconfig shop > kubeconfig; kubectl create configmap kept');
  expect(await served()).toBe('v1.34.0');

  const { url: endpoint, operatorToken } = installation.quickstart;
  await sh(`export QUORATE_ENDPOINT=${endpoint} QUORATE_TOKEN=${operatorToken} QUORATE_TENANT=platform
    quorate release add-kubernetes 1.34.3`);
  expect((await notified('upgrade.planned')).data.detail).toContain('Kubernetes 1.34.3');
  expect(await sh('quorate cluster explain shop')).toContain(
    'Planned: the platform will upgrade the cluster to Kubernetes 1.34.3 at',
  );
  expect(await sh('quorate cluster list')).toContain('1.34.0 (follows v1.34)');

  // The window opens by the clock, at the start of a minute that is at least ten seconds away.
  const opensAt = new Date(Math.ceil((Date.now() + 10_000) / 60_000) * 60_000);
  await sync(opensAt);
  expect((await notified('upgrade.finished')).data.cluster).toBe('shop');
  expect([await served(), await sh('kubectl get configmap kept -o name')]).toEqual([
    'v1.34.3',
    'configmap/kept',
  ]);

  const [order] = await installation.sql<{ began: Date; backedUp: Date; touched: Date }>(
    `SELECT (SELECT min(created_at) FROM operations WHERE kind = 'upgrade-kubernetes') AS began,
            (SELECT min(taken_at) FROM etcd_backups WHERE reason = 'upgrade') AS "backedUp",
            (SELECT min(started_at) FROM step_journal WHERE type = 'UpgradeComponent') AS touched`,
  );
  const times = [opensAt, order?.began, order?.backedUp, order?.touched].map(Number);
  expect(times).toEqual([...times].sort((a, b) => a - b));
  expect(await sh('quorate template diff -f template 2>&1')).toContain('already matches the template');
});
