import { ChannelCredentials, Metadata } from '@grpc/grpc-js';
import {
  ApplyConfigurationRequest,
  ApplyConfigurationRequest_Mode,
  MachineServiceClient,
} from '../../../generated/proto/talos/machine/machine';
import { ProviderError, type JoinConfiguration } from '../../sdk/infra-provider';

const TIMEOUT_MS = 30_000;

/** Sends the link documents to a machine in maintenance mode, whose certificate is self-signed. It stays in that mode. */
export function sendJoin(endpoint: string, { configDocuments }: JoinConfiguration): Promise<void> {
  const credentials = ChannelCredentials.createSsl(null, null, null, { rejectUnauthorized: false });
  const client = new MachineServiceClient(endpoint, credentials, {
    'grpc.enable_http_proxy': 0,
    'grpc.ssl_target_name_override': 'talos',
  });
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
