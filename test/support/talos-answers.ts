import { Metadata } from '@grpc/grpc-js';
import {
  TalosConnection,
  type ClientIdentity,
} from '../../src/infrastructure/talos/connection/talos-connection';

/** Whether a machine's Talos API answers a client with this certificate. */
export async function talosAnswers(endpoint: string, identity: ClientIdentity): Promise<boolean> {
  const connection = TalosConnection.authenticated(endpoint, identity);
  const answers = await new Promise<boolean>((resolve) => {
    const deadline = Date.now() + 20_000;
    connection.machine.version({}, new Metadata(), { deadline }, (error) => resolve(error === null));
  });
  connection.close();
  return answers;
}
