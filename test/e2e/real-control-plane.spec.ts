/** Three real API servers go through an upgrade, a replacement and a bad config under constant writes, then a restore. */
import { KubeconfigClient } from '../support/kubeconfig-client';
import { ApiServerWatch } from './support/api-server-watch';
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';
import { CONFIG_MAPS, Writer } from './support/writer';

jest.setTimeout(STEP_MS);

const BAD_GATE = `patches:
  - name: gate
    inline: { cluster: { apiServer: { extraArgs: { feature-gates: NoSuchGate=true } } } }`;

let installation: Installation;
let servers: ApiServerWatch;
let writer: Writer;
const cleanups: (() => Promise<void>)[] = [];

const sh = (script: string): Promise<string> => shell(installation, script);
const retried = (script: string): Promise<string> => until(script, READY_MS, () => sh(script));
const allUp = (): Promise<boolean> =>
  until('three API servers are up', READY_MS, () => servers.up.size === 3 || undefined);

function sync(version: string, patches = ''): Promise<string> {
  const template = `kind: Cluster
name: shop
kubernetes: { version: v${version} }
talos: { version: v1.13.9 }
${patches}
---
kind: ControlPlane
managed: { enabled: true, size: m }`;
  return shell(installation, 'quorate template sync -f template --accept minor --wait --timeout 12m', {
    template,
  });
}

/** Checks that two API servers stayed up and no write was lost. Returns the machines whose API server went down. */
async function disruptedBy(change: () => Promise<unknown>): Promise<Set<string>> {
  await allUp();
  const earlier = servers.outages.length;
  const written = writer.acknowledged.size;
  await change();
  await allUp();
  const outages = servers.outages.slice(earlier);
  expect(outages.filter(({ stillUp }) => stillUp < 2)).toEqual([]);
  const acknowledged = [...writer.acknowledged];
  expect(acknowledged.length).toBeGreaterThan(written);
  expect(await missing(acknowledged)).toEqual([]);
  return new Set(outages.map(({ hostname }) => hostname));
}

async function missing(names: Iterable<string>): Promise<string[]> {
  const stored = new Set((await retried('kubectl get configmaps -o name')).split('\n'));
  return [...names].filter((name) => !stored.has(`configmap/${name}`));
}

/** As each process reports it. Only a real API server has metrics. */
async function versions(): Promise<(string | undefined)[]> {
  const machines = await installation.cloudMachines('platform');
  return Promise.all(
    machines.map(async ({ kubernetesEndpoint }) => {
      const metrics = await retried(
        `kubectl --kubeconfig direct --server https://${kubernetesEndpoint} get --raw /metrics`,
      );
      return /^kubernetes_build_info.*git_version="v(.*?)"/m.exec(metrics)?.[1];
    }),
  );
}

beforeAll(async () => {
  installation = await startRealInstallation();
  cleanups.push(() => installation.remove());
  await sync('1.33.4');
  expect(installation.output).not.toContain('simulated Kubernetes API');
  const client = new KubeconfigClient(await sh('quorate cluster kubeconfig shop | tee kubeconfig'));
  // The API servers themselves trust only a break-glass certificate.
  const direct = new KubeconfigClient(await sh('quorate cluster kubeconfig shop --break-glass | tee direct'));
  servers = new ApiServerWatch(installation, direct.agent.options);
  writer = new Writer(client, 100);
  cleanups.push(
    () => servers.stop(),
    () => writer.stop(),
  );
});
afterAll(async () => {
  for (const cleanup of cleanups.reverse()) {
    await cleanup();
  }
});

test('an upgrade from 1.33 to 1.34 restarts one API server at a time', async () => {
  expect(await versions()).toEqual(['1.33.4', '1.33.4', '1.33.4']);
  expect((await disruptedBy(() => sync('1.34.3'))).size).toBe(3);
  expect(await versions()).toEqual(['1.34.3', '1.34.3', '1.34.3']);
});

test('a machine is replaced, and its Node is removed', async () => {
  const [old = ''] = servers.up;
  const { url, operatorToken } = installation.quickstart;
  // The platform's operator asks for it, and the tenant follows the operation.
  const operator = `export QUORATE_ENDPOINT=${url} QUORATE_TOKEN=${operatorToken} QUORATE_TENANT=demo`;
  const replace = async (): Promise<void> => {
    const started = await sh(
      `${operator}; quorate cluster machine replace shop ${old} --reason disk -o json`,
    );
    await sh(`quorate operation watch ${(JSON.parse(started) as { id: string }).id}`);
  };
  expect(await disruptedBy(replace)).toEqual(new Set([old]));
  expect(servers.up).not.toContain(old);
  await until('the Nodes are those of the machines', READY_MS, async () => {
    const nodes = await sh("kubectl get nodes -o 'jsonpath={.items[*].metadata.name}'");
    expect(new Set(nodes.split(' '))).toEqual(servers.up);
    return true;
  });
});

test('a bad feature gate reaches one machine, is rolled back, and fails the operation with the cause', async () => {
  const disrupted = await disruptedBy(async () => {
    await expect(sync('1.34.3', BAD_GATE)).rejects.toThrow(
      /update shop failed.*rolled back.*unrecognized feature gate/s,
    );
    await allUp();
    await sync('1.34.3');
  });
  expect(disrupted.size).toBe(1);
});

test('after a restore, an earlier watch ends, and when resumed it expires or sees new objects', async () => {
  await writer.stop();
  await sh('quorate backup create shop --wait');
  const { body } = await installation.api('/tenants/demo/backups?cluster=shop');
  const [backup] = (body as { items: [{ id: string }] }).items;
  // More revisions than the restored cluster writes by itself; otherwise it would catch up with the watch.
  const items = Array.from({ length: 600 }, (_, n) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `later-${n}` },
  }));
  await shell(installation, 'kubectl create --validate=false -f later', {
    later: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
  const version = await retried('kubectl get configmap later-599 -o jsonpath={.metadata.resourceVersion}');
  const watch = (seconds: number): string =>
    `kubectl get --raw '${CONFIG_MAPS}?watch=true&resourceVersion=${version}&timeoutSeconds=${seconds}'`;
  const earlier = sh(watch(3_600)).catch(String);

  await sh(`quorate backup restore shop ${backup.id} --reason "bad migration" --yes --wait`);
  await earlier;
  await retried('kubectl create configmap restored --dry-run=client -o yaml | kubectl apply -f -');
  expect(await retried(watch(20))).toMatch(/"code":410|"name":"restored"/);
  expect(await missing([...writer.acknowledged, 'later-0'])).toEqual(['later-0']);
});
