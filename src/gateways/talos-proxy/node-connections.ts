import type { ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import type { TalosMachine } from '../../modules/talos-access/talos-cluster.repository';

export abstract class NodeConnections {
  /**
   * Opens a stream with these headers. The peer is verified to belong to the cluster and to have none of the hostnames in
   * `closed`, because addresses can be forged. Throws GrpcFailure.
   */
  abstract open(
    machine: TalosMachine,
    closed: readonly string[],
    headers: OutgoingHttpHeaders,
  ): Promise<ClientHttp2Stream>;
}
