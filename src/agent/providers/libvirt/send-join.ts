import { ChannelCredentials, Metadata, status } from '@grpc/grpc-js';
import {
  ApplyConfigurationRequest,
  ApplyConfigurationRequest_Mode,
  MachineServiceClient,
} from '../../../generated/proto/talos/machine/machine';
import { ProviderError, type JoinConfiguration } from '../../sdk/infra-provider';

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
export function sendJoin(endpoint: string, { configDocuments }: JoinConfiguration): Promise<void> {
  const client = maintenanceClient(endpoint);
  const request = ApplyConfigurationRequest.create({
    data: Buffer.from(configDocuments),
    mode: ApplyConfigurationRequest_Mode.AUTO,
  });
  return new Promise((resolve, reject) => {
    client.applyConfiguration(request, new Metadata(), { deadline: Date.now() + TIMEOUT_MS }, (error) => {
      client.close();
      // Talos quotes config values in its errors, and these include a token.
      return error === null
        ? resolve()
        : reject(
            new ProviderError(
              'DEPENDENCY',
              `cannot send the join configuration to ${endpoint} (gRPC status ${error.code})`,
            ),
          );
    });
  });
}
