/** `npm run test:talos`: one cluster's life cycle on real Talos machines, in a temporary installation. */
import { createInterface } from 'node:readline';
import { CommanderError } from 'commander';
import { Installation } from '../e2e/support/installation';
import { startAgents } from './agents';
import { identifyMachine, localAddressFor, type TalosMachine } from './machines';
import { parseOptions, tenantAddresses, type SuiteOptions } from './options';
import { describeError, runStages } from './run-stages';
import { stagesFor } from './stages';
import { CLUSTER } from './template';
import { TestCluster } from './test-cluster';

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** @returns the exit code: 0 passed, 1 a stage failed, 2 the suite could not start. */
export async function main(args: readonly string[]): Promise<number> {
  try {
    const options = parseOptions(args);
    const machines = await Promise.all([...options.controlPlanes, ...options.workers].map(identifyMachine));
    if (new Set(machines.map(({ uuid }) => uuid)).size < machines.length) {
      throw new Error('Two addresses report the same SMBIOS UUID. Give each machine its own.');
    }
    return (await runSuite(options, machines)) ? 0 : 1;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) {
      return 0;
    }
    process.stderr.write(`${describeError(error)}\nFor usage, run: npm run test:talos -- --help\n`);
    return 2;
  }
}

async function runSuite(options: SuiteOptions, machines: readonly TalosMachine[]): Promise<boolean> {
  const env = {
    AGENT_PROVIDER: 'external',
    LISTEN_HOST: options.host ?? (await localAddressFor(options.controlPlanes[0] ?? '')),
    TENANT_MACHINE_NETWORKS: tenantAddresses(options)
      .map((address) => `${address}/32`)
      .join(','),
    ...(options.managed && managedSettings(options)),
  };
  print(
    `Starting Quorate on ${env.LISTEN_HOST} for Talos ${options.talosVersion} and Kubernetes ${options.kubernetesVersion}`,
  );
  const installation = await Installation.start(env);
  print(`Data and logs: ${installation.dir}`);
  // The directory holds the only credentials for machines that were not reset.
  const stopAndKeep = async (): Promise<void> => {
    await installation.stop();
    const settings = Object.entries({
      ...env,
      QUORATE_DATA_DIR: installation.dir,
      QUORATE_PORT: installation.port,
    });
    print(
      `Kept the installation. To start it again:\n  ${settings.map((pair) => pair.join('=')).join(' ')} npm start`,
    );
  };
  let interrupted: Promise<void> | undefined;
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.on(signal, () => {
      interrupted ??= stopAndKeep().finally(() => process.exit(130));
    });
  }
  let passed = false;
  try {
    const agents = startAgents(installation, machines, options);
    const cluster = new TestCluster(installation, machines, options);
    const diagnose = async (): Promise<string> =>
      cluster.created ? cluster.cli('cluster', 'explain', CLUSTER) : 'The machines were not changed.';
    passed = await runStages(stagesFor(cluster), {
      print,
      diagnose,
      ...(options.pause && { shouldRetry: askToRetry }),
    });
    await Promise.all(agents.map((agent) => agent.stop()));
    return passed;
  } finally {
    await (passed ? installation.remove() : stopAndKeep());
  }
}

function managedSettings({ patchFiles: [patchFile] }: SuiteOptions): Record<string, string> {
  return {
    INSTALLATION_PROFILE: 'production',
    ...(patchFile !== undefined && { MANAGED_CONFIG_PATCH_FILE: patchFile }),
  };
}

/** The end of the input counts as no. */
async function askToRetry(): Promise<boolean> {
  if (process.stdin.readableEnded) {
    return false;
  }
  print('Paused. Retry the stage? Otherwise the cluster is deleted. [y/N]');
  const lines = createInterface({ input: process.stdin });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return answer.done !== true && /^y/i.test(answer.value);
}
