/** Reads the UUID and the disks of a machine in maintenance mode, as Quorate does before sending a config. */
import { createSecureContext } from 'node:tls';
import { ChannelCredentials, Metadata } from '@grpc/grpc-js';
import { parse } from 'yaml';
import { StateClient, StateService, type ListResponse } from '../../generated/proto/talos/cosi/state';
import { unary } from '../../platform/plumbing/grpc-unary';

const REQUEST = {
  namespace: 'hardware',
  type: 'SystemInformations.hardware.talos.dev',
  id: 'systeminformation',
  options: undefined,
};
// SNI must not be an IP address, and the maintenance certificate is not verified.
const OPTIONS = { 'grpc.ssl_target_name_override': 'talos', 'grpc.enable_http_proxy': 0 };

/** The TLS context is shared, because loading the unused system CAs is slow. */
const unverifiedContext = createSecureContext({ minVersion: 'TLSv1.2' });

function connect(endpoint: string): StateClient {
  const credentials = ChannelCredentials.createFromSecureContext(unverifiedContext, {
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  return new StateClient(endpoint, credentials, OPTIONS);
}

/** The UUID of the machine at host:port. Rejects with a ServiceError on timeout. */
export async function uuidAt(endpoint: string, timeoutMs: number): Promise<string> {
  const client = connect(endpoint);
  try {
    const { resource } = await unary(client, StateService.get, REQUEST, Date.now() + timeoutMs);
    const spec = parse(resource?.spec?.yamlSpec ?? '') as { uuid?: string } | null;
    return spec?.uuid ?? '';
  } finally {
    client.close();
  }
}

export interface TalosDisk {
  readonly dev_path: string;
  readonly size: number;
  readonly serial?: string;
}

export async function disksAt(endpoint: string, timeoutMs: number): Promise<TalosDisk[]> {
  const client = connect(endpoint);
  try {
    const request = { namespace: 'runtime', type: 'Disks.block.talos.dev', options: undefined };
    const responses = client.list(request, new Metadata(), { deadline: Date.now() + timeoutMs });
    const disks: TalosDisk[] = [];
    for await (const { resource } of responses as AsyncIterable<ListResponse>) {
      disks.push(parse(resource?.spec?.yamlSpec ?? '{}') as TalosDisk);
    }
    return disks;
  } finally {
    client.close();
  }
}
