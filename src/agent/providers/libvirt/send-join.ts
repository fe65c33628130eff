import { ChannelCredentials, Metadata, status } from '@grpc/grpc-js';
import {
  ApplyConfigurationRequest,
  ApplyConfigurationRequest_Mode,
  MachineServiceClient,
  MachineServiceService,
} from '../../../generated/proto/talos/machine/machine';
import { unary } from '../../../platform/plumbing/grpc-unary';
import { ProviderError, type JoinConfiguration } from '../../sdk/infra-provider';
import { statusOf } from '../../sdk/provider-connection';

const TIMEOUT_MS = 30_000;
const PROBE_MS = 2_000;

/** A machine in maintenance mode has a self-signed certificate. */
function maintenanceClient(endpoint: string): MachineServiceClient {
  const credentials = ChannelCredentials.createSsl(null, null, null, { rejectUnauthorized: false });
  return new MachineServiceClient(endpoint, credentials, {
    'grpc.enable_http_proxy': 0,
    'grpc.ssl_target_name_override': 'talos',
  });
}

/** Only maintenance mode serves a caller without a certificate, and with the link documents it does so only in its tunnel. */
export function lacksJoin(endpoint: string): Promise<boolean> {
  const client = maintenanceClient(endpoint);
  return new Promise((resolve) => {
    client.version({}, new Metadata(), { deadline: Date.now() + PROBE_MS }, (error) => {
      client.close();
      // Up to Talos 1.12, maintenance mode does not implement this call.
      resolve(error === null || error.code === status.UNIMPLEMENTED);
    });
  });
}

/** Sends the link documents to a machine in maintenance mode. It stays in that mode, and forgets them when it reboots. */
export async function sendJoin(endpoint: string, { configDocuments }: JoinConfiguration): Promise<void> {
  const client = maintenanceClient(endpoint);
  const request = ApplyConfigurationRequest.create({
    data: Buffer.from(configDocuments),
    mode: ApplyConfigurationRequest_Mode.AUTO,
  });
  try {
    await unary(client, MachineServiceService.applyConfiguration, request, Date.now() + TIMEOUT_MS);
  } catch (error) {
    // Talos quotes config values in its errors, and these include a token.
    const message = `cannot send the join configuration to ${endpoint} (gRPC status ${statusOf(error)})`;
    throw new ProviderError('DEPENDENCY', message);
  } finally {
    client.close();
  }
}
