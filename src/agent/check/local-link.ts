/** Accepts the first SideroLink call of the check's machines, to learn their UUIDs. It opens no tunnel. */
import { Server, ServerCredentials, status } from '@grpc/grpc-js';
import { createHmac, randomBytes, randomUUID } from 'node:crypto';
import { promisify } from 'node:util';
import type { JoinConfiguration, JoinSigning } from '../../generated/proto/quorate/provider/v1/provider';
import { ProvisionServiceService, type ProvisionServiceServer } from '../../generated/proto/talos/link/link';

const PREFIX = 'fd71:756f:7261:7403';

export class LocalLink {
  /** The UUIDs of the machines that have joined, by the name of their request. */
  readonly joined = new Map<string, Set<string>>();
  signing: JoinSigning = {
    linkUrl: '',
    providerId: randomUUID(),
    secret: `qk_${randomBytes(32).toString('hex')}`,
  };
  private readonly names = new Set<string>();
  /** The latest fresh token of each request whose machine had to join again. */
  private readonly renewed = new Map<string, string>();
  private readonly server = new Server();

  /** @param address the host:port on which to listen, and which machines can reach. */
  async listen(address: string): Promise<void> {
    const publicKey = randomBytes(32).toString('base64');
    const service: ProvisionServiceServer = {
      provision: ({ request: { joinToken, nodeUuid } }, done) => {
        const name = [...this.names].find((one) => this.tokenFor(one) === joinToken);
        if (name === undefined) {
          done({ code: status.PERMISSION_DENIED, details: 'the join token is invalid' });
          return;
        }
        this.joined.set(name, (this.joined.get(name) ?? new Set<string>()).add(nodeUuid.toLowerCase()));
        done(null, {
          serverEndpoint: [this.signing.linkUrl.replace('grpc://', '')],
          serverPublicKey: publicKey,
          nodeAddressPrefix: `${PREFIX}::${([...this.names].indexOf(name) + 2).toString(16)}/64`,
          serverAddress: `${PREFIX}::1`,
          grpcPeerAddrPort: '',
        });
      },
    };
    this.server.addService(ProvisionServiceService, service);
    const port = await promisify(this.server.bindAsync.bind(this.server))(
      address,
      ServerCredentials.createInsecure(),
    );
    this.signing = { ...this.signing, linkUrl: `grpc://${address.replace(/\d+$/, String(port))}` };
  }

  close(): void {
    this.server.forceShutdown();
  }

  /** Admits a machine for the request. Its token is the one that a provider would sign. */
  admit(name: string): JoinConfiguration {
    this.names.add(name);
    const apiUrl = `${this.signing.linkUrl}/?jointoken=${encodeURIComponent(this.tokenFor(name))}`;
    return {
      kernelArgs: [`siderolink.api=${apiUrl}`],
      configDocuments: `apiVersion: v1alpha1\nkind: SideroLinkConfig\napiUrl: ${apiUrl}\n`,
    };
  }

  /** Revokes the request's token, and forgets who has joined with it. */
  renew(name: string): JoinConfiguration {
    this.renewed.set(name, `qr_${randomUUID()}`);
    this.joined.delete(name);
    return this.admit(name);
  }

  private tokenFor(name: string): string {
    return this.renewed.get(name) ?? this.signedToken(name);
  }

  private signedToken(name: string): string {
    const { providerId, secret } = this.signing;
    const data = { 'omni.sidero.dev/infra-provider-id': providerId, 'omni.sidero.dev/machine-request': name };
    const signature = createHmac('sha256', secret).update(JSON.stringify(data)).digest('base64');
    return `v2:${Buffer.from(JSON.stringify({ extra_data: data, signature })).toString('base64')}`;
  }
}
