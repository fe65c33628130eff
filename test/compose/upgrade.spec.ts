/** An installation that was made with the files of the last release. The tests run in order. */
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '../e2e/support/installation';
import { Checkout, SETTLE_MS } from './support/checkout';
import { secondsRefused } from './support/refusals';
import { commandsOf, HOST, WAIT_MS } from './support/shell';
import { Site } from './support/site';

jest.setTimeout(2 * WAIT_MS);

/** Its commit, from run.sh. */
const LAST_RELEASE = process.env['LAST_RELEASE'] ?? '';
const DISCOVERY_URL = `http://${HOST}:8093/`;
const SETTINGS = `COMPOSE_PROFILES=link,discovery
PUBLISH_ON=0.0.0.0
KUBE_GATEWAY_CLUSTER_PORTS=none
GATEWAY_PUBLISHED_PORTS=8443
PUBLIC_URL=https://${HOST}
KUBE_GATEWAY_ADDRESS=${HOST}:8443
TALOS_PROXY_ADDRESS=${HOST}:50000
PROVIDER_NAMES=${HOST}
LINK_URL=grpc://${HOST}:8090
EMBEDDED_DISCOVERY_URL=${DISCOVERY_URL}`;

const host = new Checkout('upgrade');
const site = new Site(DISCOVERY_URL);

afterAll(() => Promise.all([site.stop(), host.removeAll()]));

/** Runs the CLI of the release that is serving. */
const quorate = (token: string, args: string): Promise<string> =>
  host.run(`docker compose exec -T -e QUORATE_ENDPOINT -e QUORATE_TOKEN api node bin/quorate.mjs ${args}`, {
    QUORATE_ENDPOINT: 'http://127.0.0.1:8080',
    QUORATE_TOKEN: token,
  });

const ports = (): Promise<string> =>
  host.run(
    "docker compose config --format json | jq -c '.services | map_values(.ports) | with_entries(select(.value))'",
  );

const UPGRADE = commandsOf('docs/how-to/upgrade-quorate.md', 'With Compose')[0] ?? '';
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const endpointHost = (): Promise<string> => host.sql("SELECT endpoint_host FROM clusters WHERE name = 'old'");

/** Each running container, with its image and the time of its start. */
const containers = (): Promise<string> =>
  host.run("docker ps -q | xargs docker inspect --format '{{.Name}} {{.Image}} {{.State.StartedAt}}' | sort");

/** A machine publishes an event at each boot, whose ID begins with its boot ID. */
const bootIds = (): Set<string> =>
  new Set(site.read('simulator.log').match(/(?<=published event )\S+(?=-\d+$)/gm));

/** Node returns the memory of its start within a minute. */
async function idleMemoryMiB(): Promise<number> {
  await pause(60_000);
  return host.memoryMiB();
}

test('upgrades in place with the same ports, and its cluster keeps its config and boot ID', async () => {
  await host.check(LAST_RELEASE);
  await host.run(`sh tools/generate-secrets.sh; echo '${SETTINGS}' >> .env; docker compose up -d`);
  await until('the API answers', SETTLE_MS, () =>
    host.run(`curl -sSf -o ${site.dir}/ca.pem http://127.0.0.1:8080/api/v1/provider-ca`),
  );
  site.startAgent('platform', host.setting('HIDDEN_PROVIDER_JOIN_TOKEN'), {
    AGENT_CA_FILE: `${site.dir}/ca.pem`,
  });
  const operator = host.setting('OPERATOR_TOKEN');
  await quorate(operator, 'tenant create acme');
  const token = await quorate(operator, 'token create first --role admin --tenant acme');
  await quorate(token, 'cluster create old --wait --timeout 5m');
  // A release's new platform config is rolled out in each cluster's maintenance window, which stays closed here.
  const day = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'][(new Date().getUTCDay() + 3) % 7];
  await quorate(token, `cluster window set old --days ${day} --start 02:00 --time-zone UTC --yes --wait`);
  const before = { ports: await ports(), bootIds: bootIds(), configs: site.configs() };
  const releasedMiB = await idleMemoryMiB();

  await host.check();
  const refused = await secondsRefused(await endpointHost(), () => host.run(UPGRADE));
  print(`The upgrade from ${LAST_RELEASE} refused connections to a linked control plane for ${refused} s`);
  await host.waitForDoctor();
  await quorate(token, 'cluster kubeconfig old > kubeconfig');
  await until('kubectl works', SETTLE_MS, () =>
    host.run('kubectl --kubeconfig kubeconfig --request-timeout 10s get namespaces'),
  );
  const mib = await idleMemoryMiB();
  expect({ ports: await ports(), bootIds: bootIds(), configs: site.configs() }).toEqual(before);
  expect(before.configs).toHaveLength(1);
  expect(before.bootIds.size).toBeGreaterThan(0);
  print(
    `PSS without the databases: ${mib} MiB, ${(mib / releasedMiB).toFixed(2)}x the ${releasedMiB} MiB of the last release`,
  );
});

test('a restart of the gateway and the link, as in the next upgrade, reboots no machine', async () => {
  const before = bootIds();
  const lines = UPGRADE.split('\n').filter((line) => line.includes('roles'));
  const restart = lines.join('\n').replace('create ', 'create --force-recreate ');
  const refused = await secondsRefused(await endpointHost(), () => host.run(restart));
  print(`A restart refused connections to a linked control plane for ${refused} s`);
  expect(refused).toBeGreaterThan(0);
  expect(bootIds()).toEqual(before);
});

test('without the base images and with a changed checkout, up builds nothing and restarts nothing', async () => {
  const before = await containers();
  const bases = await host.run("sed -nE 's/^ARG \\w+_IMAGE=//p' Dockerfile | xargs");
  await host.run(`docker rmi ${bases}; touch src/changed.ts`);
  try {
    await host.run('docker compose up -d');
  } finally {
    await host.run(`for name in ${bases}; do docker tag stand-in $name; done`);
  }
  expect(await containers()).toBe(before);
});
