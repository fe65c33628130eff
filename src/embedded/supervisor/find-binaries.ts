/** Finds etcd and the default Kubernetes of `npm start` before the first cluster needs them. */
import { BinaryResolver } from '../../simulator/binaries/binary-resolver';
import { readBinarySettings } from '../../simulator/binaries/binary-settings';
import { findEtcd } from '../../simulator/etcd/real-etcd';
import { readOptions } from '../../simulator/read-options';
import { errorMessage, log, StartError } from '../messages';

/** The newest release whose servers conda-forge has. */
export const DEFAULT_KUBERNETES = '1.34.3';

export interface Binaries {
  readonly etcd?: string;
  /** Tells the user which Kubernetes backend new clusters get. */
  readonly summary: string;
}

const simulated = (reason: string): string => `New clusters get a simulated Kubernetes API: ${reason}.`;

/** `env` is the simulator's environment. `signal` cancels downloads. */
export async function findBinaries(env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<Binaries> {
  let options;
  try {
    options = readOptions(env);
  } catch (error) {
    throw new StartError(errorMessage(error));
  }
  if (options.kubernetes === 'simulated') {
    return { summary: simulated('SIMULATOR_KUBERNETES=simulated') };
  }
  if (options.etcd === 'modelled') {
    return { summary: simulated('SIMULATOR_ETCD=modelled') };
  }
  let etcd = options.etcdBinary;
  if (etcd && findEtcd(etcd) === undefined) {
    return { summary: simulated(`ETCD_BIN (${etcd}) is not etcd 3.4 or newer`) };
  }
  const resolver = new BinaryResolver(readBinarySettings(env), log);
  signal.throwIfAborted();
  signal.addEventListener('abort', () => void resolver.close());
  log(
    `looking for etcd and Kubernetes ${DEFAULT_KUBERNETES} (SIMULATOR_KUBERNETES=simulated skips this) ...`,
  );
  try {
    etcd ||= await resolver.etcd();
    await resolver.kubernetes(DEFAULT_KUBERNETES);
    return {
      etcd,
      summary: `Control planes run real etcd and Kubernetes ${DEFAULT_KUBERNETES}, about 0.5 GB per machine. Other versions are fetched on first use.`,
    };
  } catch (error) {
    return { etcd, summary: simulated(errorMessage(error)) };
  }
}
