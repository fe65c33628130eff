/** Follows the guide to a first application, in a cluster of its own and as a client outside it. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { shell } from '../../e2e/support/real-installation';
import type { TestCluster } from '../test-cluster';
import { waitForAgent, type AgentRun } from './agent-run';
import { commandsOf, savedFiles } from './application-guide';
import { SMALL_SHAPE } from './change-stages';
import { assertShortGap, longestGapDuring } from './service-gap';
import { WEB_MANIFESTS } from './web-manifests';
import { formatSeconds } from './write-history';

const PROVIDER = 'offered';
const PAGE = /Hello from a volume$/;
const REQUEST_MS = 1_000;
const RETRY_MS = 100;

export async function application(run: AgentRun): Promise<string> {
  const { cluster, options } = run;
  const { installation } = cluster;
  const follow = (title: string): Promise<string> => shell(installation, commandsOf(title));
  await offerClasses(run);
  if (options.downloads === undefined) {
    await follow('Download the add-ons');
  } else {
    cpSync(options.downloads, join(installation.dir, 'home'), { recursive: true });
  }
  await shell(installation, commandsOf('Create the cluster'), savedFiles(cluster.options));
  await follow('Install the add-ons');
  assert.match(await follow('Run the application'), PAGE);
  await follow('Get another address');
  const ask = await publishWeb(cluster);
  const volume = await shell(installation, "kubectl get pvc notes -o 'jsonpath={.spec.volumeName}'");
  const gapMs = await longestGapDuring(ask, async () => {
    const output = await follow('Replace the workers');
    assert.ok(output.includes(`${volume} (claim default/notes)`), `No preview named ${volume}:\n${output}`);
  });
  assert.match(await follow('Recover a claim'), PAGE);
  await follow('Clean up');
  assertShortGap(gapMs);
  return `longest gap of a Service at its address ${formatSeconds(gapMs)}`;
}

/** Deletes the guide's cluster, if a failure has left it. */
export async function removeApplication({ cluster, agents }: AgentRun): Promise<void> {
  if (agents.has('offered') && (await cluster.installation.cli('cluster', 'get', 'shop')).code === 0) {
    await shell(cluster.installation, commandsOf('Clean up'));
  }
}

/** The operator's part. */
async function offerClasses({ cluster, agents }: AgentRun): Promise<void> {
  if (agents.has('offered')) {
    return;
  }
  const operate = (...args: string[]): Promise<string> => cluster.cli(...args, '--tenant', 'platform');
  await operate('provider', 'create', PROVIDER);
  agents.startForInstallation('offered', (await operate('provider', 'token', PROVIDER)).trim());
  await waitForAgent(cluster, 'platform', PROVIDER);
  const offer = ['--provider', PROVIDER, ...SMALL_SHAPE, '--default-quota', '3', '--accept-shared-network'];
  for (const name of ['small', 'large']) {
    await operate('offered-class', 'create', name, ...offer);
  }
}

/** Gives two replicas without a volume an address. Returns a function that waits for their next answer. */
async function publishWeb(cluster: TestCluster): Promise<() => Promise<void>> {
  const sh = (script: string, body?: object): Promise<string> =>
    shell(cluster.installation, script, body && { 'object.json': JSON.stringify(body) });
  for (const { path, body } of WEB_MANIFESTS) {
    await sh(`kubectl get --raw ${path}/web || kubectl create --raw ${path} -f object.json`, body);
  }
  await sh(`kubectl patch service web -p '{"spec": {"type": "LoadBalancer"}}'
    kubectl rollout status deployment/web --timeout 5m`);
  const address = await sh(
    "kubectl get service web -o 'jsonpath={.status.loadBalancer.ingress[0].ip}:{.spec.ports[0].port}'",
  );
  const ask = (): Promise<void> =>
    cluster.eventually(
      `an answer from ${address}`,
      async () => {
        const response = await fetch(`http://${address}/`, { signal: AbortSignal.timeout(REQUEST_MS) });
        assert.equal((await response.text()).trim(), '{}');
      },
      RETRY_MS,
    );
  await ask();
  return ask;
}
