import * as oidc from 'openid-client';

const TIMEOUT_S = 10;
const KEEP_MS = 3_600_000;

export const discoveryOptions = (url: string, fetch: oidc.CustomFetch): oidc.DiscoveryRequestOptions => ({
  timeout: TIMEOUT_S,
  [oidc.customFetch]: fetch,
  // The configuration allows HTTP only on loopback.
  // oxlint-disable-next-line typescript/no-deprecated -- marked so that it stands out, as it should
  ...(url.startsWith('http:') && { execute: [oidc.allowInsecureRequests] }),
});

/** Keeps what each issuer's metadata says for an hour, but not a failure. */
export class Discoveries<T> {
  private readonly known = new Map<string, { readonly at: number; readonly result: Promise<T> }>();

  async get(issuer: string, discover: () => Promise<T>): Promise<T> {
    const known = this.known.get(issuer);
    const fresh =
      known !== undefined && Date.now() - known.at < KEEP_MS ? known : { at: Date.now(), result: discover() };
    this.known.set(issuer, fresh);
    try {
      return await fresh.result;
    } catch (error) {
      this.known.delete(issuer);
      throw error;
    }
  }
}
