/** Reads what a machine shows of a CA rotation: the file of its serving chain, and its discovery identity. */
import { X509Certificate } from 'node:crypto';
import { isIPv6 } from 'node:net';
import { z } from 'zod';
import { CHAIN_DIRECTORY, PUBLIC_FILE } from '../../../domain/konnectivity/serving-chain';
import { newestKubernetesCa } from '../../../domain/machine-config/secrets/rotate-cas';
import type { MachineFacts, ServingChainFact } from '../../../domain/machines/machine-facts';
import type { ConfiguredTarget } from '../../../reconcile/ports/talos-machines';
import type { TalosConnection } from '../connection/talos-connection';
import { isMissingFile, readFile } from '../read-file';
import { readResource } from '../read-resource';

type Facts = Pick<MachineFacts, 'servingChain' | 'hasRetiringIdentity'>;

const Info = z.object({ clusterId: z.string() });

/** A machine's owner chooses these names, and they become part of a flag. */
const ALT_NAME = /^(?:DNS:([\w*][\w.-]{0,252})|IP Address:([\dA-F.:]{2,45}))$/;
const MAX_NAMES = 100;

/** A fact whose call fails is absent. */
export async function rotationFacts(
  connection: TalosConnection,
  { role, secrets, watchesChain }: ConfiguredTarget,
  deadline: number,
): Promise<Facts> {
  const retiringId = secrets.retiring?.cluster?.id;
  const [servingChain, clusterId] = await Promise.all([
    role === 'control-plane' && watchesChain === true
      ? readChain(connection, newestKubernetesCa(secrets).crt, deadline)
      : undefined,
    retiringId === undefined ? undefined : readClusterId(connection, deadline).catch(() => undefined),
  ]);
  return {
    ...(servingChain !== undefined && { servingChain }),
    ...(clusterId !== undefined && clusterId === retiringId && { hasRetiringIdentity: true }),
  };
}

async function readClusterId(connection: TalosConnection, deadline: number): Promise<string> {
  const resource = ['cluster', 'Infos.cluster.talos.dev', 'current'] as const;
  return Info.parse(await readResource(connection, resource, deadline)).clusterId;
}

async function readChain(
  connection: TalosConnection,
  newestCa: string,
  deadline: number,
): Promise<Facts['servingChain']> {
  try {
    return describeChain(await readFile(connection, `${CHAIN_DIRECTORY}/${PUBLIC_FILE}`, deadline), newestCa);
  } catch (error) {
    return isMissingFile(error) ? 'missing' : undefined;
  }
}

function describeChain(text: string, newestCa: string): ServingChainFact {
  const [own = '', served = ''] = text.split(/(?=-----BEGIN )/, 2);
  const names = (new X509Certificate(own).subjectAltName ?? '').split(', ').flatMap((entry) => {
    const [, name, address] = ALT_NAME.exec(entry) ?? [];
    return name ?? (address === undefined ? [] : canonical(address));
  });
  return {
    names: [...new Set(names)].sort().slice(0, MAX_NAMES),
    isNewest: new X509Certificate(served).verify(new X509Certificate(newestCa).publicKey),
  };
}

/** The API server compares its local address as text, in the shortest form. */
const canonical = (address: string): string =>
  isIPv6(address) ? new URL(`https://[${address}]`).hostname.slice(1, -1) : address;
