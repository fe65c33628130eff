/** The root CAs that a machine has been given, as Talos finds them. It knows no others besides the public ones. */
import { rootCertificates } from 'node:tls';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { parseAllDocuments } from 'yaml';
import { createTls } from '../../platform/network/grpc-tls';
import type { NodeConfig } from './node-config';

/** The header of a Zstandard frame without optional fields (RFC 8878). */
const FRAME_HEADER = Buffer.from('28b52ffd0038', 'hex');
const BLOCK_HEADER_BYTES = 3;

type Content = Readonly<Record<string, unknown>>;

/** Talos reads the config of its kernel arguments only while it has none on its disk. */
export function givenRoots(
  config: Pick<NodeConfig, 'documents'> | undefined,
  kernelArgs: readonly string[] = [],
): string[] {
  const documents =
    config?.documents.map(({ kind, content }): Content => ({ kind, ...content })) ??
    inlineDocuments(kernelArgs);
  return documents.flatMap(({ kind, certificates }) =>
    kind === 'TrustedRootsConfig' && typeof certificates === 'string' ? [certificates] : [],
  );
}

/** Only an uncompressed Zstandard frame is understood. */
function inlineDocuments(kernelArgs: readonly string[]): Content[] {
  const prefix = 'talos.config.inline=';
  const frame = Buffer.from(
    kernelArgs.find((one) => one.startsWith(prefix))?.slice(prefix.length) ?? '',
    'base64',
  );
  const isStored = frame.subarray(0, FRAME_HEADER.length).equals(FRAME_HEADER);
  const text = isStored ? frame.subarray(FRAME_HEADER.length + BLOCK_HEADER_BYTES).toString() : '';
  return parseAllDocuments(text).map((document) => (document.toJS() ?? {}) as Content);
}

export const trusting = (roots: readonly string[]): ChannelCredentials =>
  createTls(roots.length === 0 ? null : Buffer.from([...roots, ...rootCertificates].join('\n')));
