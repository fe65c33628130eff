// Finds etcd and the starter templates' Kubernetes before the first cluster needs them.
import { createRequire } from 'node:module';
import path from 'node:path';
import { root } from '../schema-engine.mjs';
import { say, StartError } from './say.mjs';

/** The Kubernetes version of the files in templates/. */
const STARTER_VERSION = '1.34.3';

/** @param {string} name a module of the built simulator */
const load = (name) => createRequire(import.meta.url)(path.join(root, 'dist', 'simulator', name));

/** @param {string} reason */
const simulated = (reason) => `New clusters get a simulated Kubernetes API: ${reason}.`;

/**
 * @param {NodeJS.ProcessEnv} env the simulator's environment
 * @param {AbortSignal} signal cancels downloads
 * @returns {Promise<{ etcd?: string, summary: string }>} the etcd binary, and what to tell the user
 */
export async function findBinaries(env, signal) {
  let options;
  try {
    options = load('read-options.js').readOptions(env);
  } catch ({ message }) {
    throw new StartError(message);
  }
  if (options.kubernetes === 'simulated') return { summary: simulated('SIMULATOR_KUBERNETES=simulated') };
  if (options.etcd === 'modelled') return { summary: simulated('SIMULATOR_ETCD=modelled') };
  let etcd = options.etcdBinary;
  if (etcd && load('etcd/real-etcd.js').findEtcd(etcd) === undefined) {
    return { summary: simulated(`ETCD_BIN (${etcd}) is not etcd 3.4 or newer`) };
  }
  const { BinaryResolver } = load('binaries/binary-resolver.js');
  const resolver = new BinaryResolver(options.binaries, say);
  signal.throwIfAborted();
  signal.addEventListener('abort', () => resolver.close());
  say(`looking for etcd and Kubernetes ${STARTER_VERSION} (SIMULATOR_KUBERNETES=simulated skips this) ...`);
  try {
    etcd ||= await resolver.etcd();
    await resolver.kubernetes(STARTER_VERSION);
    return {
      etcd,
      summary: `Control planes run real etcd and Kubernetes ${STARTER_VERSION}, about 0.5 GB per machine. Other versions are fetched on first use.`,
    };
  } catch ({ message }) {
    return { etcd, summary: simulated(message) };
  }
}
