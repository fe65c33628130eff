/** Saves support bundles beside the logs, while the installation runs and the failed cluster still exists. */
import { join } from 'node:path';
import { describeError } from './run-stages';
import { CLUSTER } from './template';
import type { TestCluster } from './test-cluster';

interface BundleSource extends Pick<TestCluster, 'cli' | 'created'> {
  readonly installation: { readonly dir: string };
  readonly options: { readonly managed: boolean };
}

/** @returns a line for each bundle, with its path or the reason why it is missing. */
export async function saveBundles(cluster: BundleSource): Promise<string> {
  const time = new Date().toISOString().replaceAll(/\D/g, '').slice(0, 14);
  const save = async (subject: string, write: (file: string) => Promise<unknown>): Promise<string> => {
    const file = join(cluster.installation.dir, 'logs', `bundle-${time}-${subject}.json`);
    try {
      await write(file);
      return `Support bundle of the ${subject}: ${file}`;
    } catch (error) {
      return `No support bundle of the ${subject}: ${describeError(error)}`;
    }
  };
  const lines = [await save('installation', (file) => cluster.cli('support', 'bundle', '--file', file))];
  if (cluster.created) {
    lines.push(await save('cluster', (file) => writeClusterBundle(cluster, file)));
  }
  return lines.join('\n');
}

/** Only a support session's bundle has the step log and the snapshot that `npm run replay` needs. */
async function writeClusterBundle(cluster: BundleSource, file: string): Promise<void> {
  if (!cluster.options.managed) {
    await cluster.cli('support', 'allow');
  }
  await cluster.cli(
    'support',
    'open',
    '--tenant',
    'demo',
    '--cluster',
    CLUSTER,
    '--reason',
    'a stage failed',
  );
  await cluster.cli('support', 'bundle', '--cluster', CLUSTER, '--context', 'support-demo', '--file', file);
}
