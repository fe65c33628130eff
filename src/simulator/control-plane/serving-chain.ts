/**
 * Stands in for the sidecar of the konnectivity server that writes the API server's certificate chain, because simulated
 * machines run no containers.
 */
import type { NodeConfig } from '../config/node-config';
import type { KeyPairPem } from '../pki/certificates';
import { extraArgs } from './extra-args';

const DIRECTORY = '/var/lib/konnectivity/chain';
const CHAIN_FILE = `${DIRECTORY}/serving.pem`;
export const PUBLIC_FILE = `${DIRECTORY}/public.crt`;

/** Returns the files of an ExtensionServiceConfig by their paths; undefined if the config lacks that document. */
export function extensionFiles({ documents }: NodeConfig, name: string): Map<string, string> | undefined {
  const document = documents.find((one) => one.kind === 'ExtensionServiceConfig' && one.name === name);
  const files = document?.content['configFiles'] as { mountPath: string; content: string }[] | undefined;
  return files && new Map(files.map(({ mountPath, content }) => [mountPath, content]));
}

/** The certificates and the key in one PEM text; undefined if nothing writes them on this machine. */
export function servingChain(config: NodeConfig, own: KeyPairPem): string | undefined {
  const inputs = extensionFiles(config, 'quorate-serving-chain');
  const identity = inputs?.get('/issued.pem') ?? `${own.certPem}\n${own.keyPem}\n`;
  return inputs && identity + (inputs.get('/cross.crt') ?? '');
}

/**
 * The chain that the API server's flag names, with the names that it is for.
 * @throws what the API server exits with if that file is missing.
 */
export function flaggedChain(
  config: NodeConfig,
  own: KeyPairPem,
): { pem: string; names: string } | undefined {
  const prefix = `${CHAIN_FILE},${CHAIN_FILE}:`;
  const flags = extraArgs(config.cluster, 'kube-apiserver')['tls-sni-cert-key'];
  const names = flags?.find((flag) => flag.startsWith(prefix))?.slice(prefix.length);
  if (names === undefined) {
    return undefined;
  }
  const pem = servingChain(config, own);
  if (pem === undefined) {
    throw new Error(`failed to load SNI cert and key: open ${CHAIN_FILE}: no such file or directory`);
  }
  return { pem, names };
}
