/** Asks a machine without a config who it is, as Quorate does before it sends one. */
import { createSecureContext } from 'node:tls';
import { ChannelCredentials, Metadata, type ServiceError } from '@grpc/grpc-js';
import { parse } from 'yaml';
import { StateClient, type GetResponse } from '../../generated/proto/talos/cosi/state';

const REQUEST = {
  namespace: 'hardware',
  type: 'SystemInformations.hardware.talos.dev',
  id: 'systeminformation',
  options: undefined,
};
// A server name must not be an address, and in maintenance mode the certificate says nothing.
const OPTIONS = { 'grpc.ssl_target_name_override': 'talos', 'grpc.enable_http_proxy': 0 };

/** Without looking at the authorities of the system, which takes long and of which none is asked. */
const ofNobody = createSecureContext({ minVersion: 'TLSv1.2' });

/** The UUID that the machine at host:port tells. Rejects with grpc's ServiceError when no Talos answers in time. */
export async function uuidAt(endpoint: string, timeoutMs: number): Promise<string> {
  const credentials = ChannelCredentials.createFromSecureContext(ofNobody, {
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  const client = new StateClient(endpoint, credentials, OPTIONS);
  try {
    const { resource } = await new Promise<GetResponse>((resolve, reject) => {
      const done = (error: ServiceError | null, answer: GetResponse): void =>
        error === null ? resolve(answer) : reject(error);
      client.get(REQUEST, new Metadata(), { deadline: Date.now() + timeoutMs }, done);
    });
    const spec = parse(resource?.spec?.yamlSpec ?? '') as { uuid?: string } | null;
    return spec?.uuid ?? '';
  } finally {
    client.close();
  }
}

/** Old firmware writes the first three fields the other way round; Quorate takes either. */
export function isSameMachine(id: string, uuid: string): boolean {
  const [told, own] = [id.toLowerCase(), uuid.toLowerCase()];
  const turned = own
    .split('-')
    .map((field, n) => (n < 3 ? (field.match(/../g) ?? []).reverse().join('') : field));
  return told === own || told === turned.join('-');
}
