/** Builds a kubeconfig that holds no secret and fetches its credentials through an exec plugin. */
import type { Target } from '../../api/target';
import { COMMAND_PATH } from '../../package-files';
import { pluginCommand } from './plugin-command';

interface Kubeconfig {
  readonly users: readonly { readonly name: string }[];
}

export interface ExecKubeconfigOptions {
  readonly cluster: string;
  readonly target: Target;
  /** The data directory that holds a local installation's token. */
  readonly dataDir: string;
  readonly searchPath: string;
}

/** Replaces the credential in a server-issued kubeconfig with an exec plugin. */
export async function execKubeconfig(
  kubeconfig: string,
  { cluster, target, dataDir, searchPath }: ExecKubeconfigOptions,
): Promise<string> {
  const { parse, stringify } = await import('yaml');
  const config = parse(kubeconfig) as Kubeconfig;
  const { endpoint, tenant, context } = target;
  const [command, ...first] = pluginCommand({ node: process.execPath, script: COMMAND_PATH, searchPath });
  const execFor = (user: string): object => ({
    apiVersion: 'client.authentication.k8s.io/v1',
    interactiveMode: 'Never',
    command,
    args: [
      ...first,
      'credential',
      'kubernetes',
      '--cluster',
      cluster,
      '--endpoint',
      endpoint,
      '--tenant',
      tenant,
      ...(context === undefined ? [] : ['--context', context]),
      // The token is looked up on each use, and may belong to someone else by then.
      '--user',
      user,
    ],
    env: [{ name: 'QUORATE_DATA_DIR', value: dataDir }],
    installHint:
      'This kubeconfig only works on the machine that created it. Create another with quorate cluster kubeconfig.',
  });
  const users = config.users.map(({ name }) => ({ name, user: { exec: execFor(name) } }));
  return stringify({ ...config, users }, { compat: 'yaml-1.1', lineWidth: 0 });
}
