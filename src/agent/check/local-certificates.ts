/** The agents' certificates that the local server has issued, and still accepts. */
import { status, type ServerUnaryCall } from '@grpc/grpc-js';
import { Refusal } from '../sdk/refusal';
import type { LocalAuthority } from './local-authority';

export class LocalCertificates {
  private readonly known = new Map<string, Date>();

  constructor(readonly authority: LocalAuthority) {}

  async sign(requestPem: string, ttlMs: number): Promise<{ certificatePem: string; expiresAt: Date }> {
    const signed = await this.authority.signAgent(requestPem, ttlMs);
    if (signed === undefined) {
      throw new Refusal(status.INVALID_ARGUMENT, 'certificate_request_pem: not signed by its own key');
    }
    this.known.set(signed.serial, signed.expiresAt);
    return signed;
  }

  require(call: ServerUnaryCall<never, unknown>): void {
    const serial = call.getAuthContext().sslPeerCertificate?.serialNumber.toLowerCase();
    const expiresAt = serial === undefined ? undefined : this.known.get(serial);
    if (expiresAt === undefined || expiresAt.getTime() < Date.now()) {
      throw new Refusal(status.UNAUTHENTICATED, 'the certificate is unknown or expired');
    }
  }

  forget(): void {
    this.known.clear();
  }
}
