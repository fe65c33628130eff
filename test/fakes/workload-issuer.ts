/** A CI service on loopback. Its tokens have the claims that GitHub Actions and GitLab document. */
import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';

type Claims = Readonly<Record<string, unknown>>;
type Environment = Readonly<Record<string, string>>;

const KEY_ID = 'key-1';
const SHA = '0123456789abcdef0123456789abcdef01234567';
const GITHUB_CLAIMS = {
  repository: 'acme/clusters',
  repository_id: '74',
  repository_owner: 'acme',
  repository_owner_id: '65',
  ref: 'refs/heads/main',
  ref_type: 'branch',
  event_name: 'push',
  workflow_ref: 'acme/clusters/.github/workflows/clusters.yml@refs/heads/main',
  run_id: '4711',
  run_attempt: '1',
  actor: 'release-bot',
  sha: SHA,
};
const GITLAB_CLAIMS = {
  namespace_id: '72',
  namespace_path: 'acme',
  project_id: '20',
  project_path: 'acme/clusters',
  pipeline_id: '574',
  pipeline_source: 'push',
  job_id: '302',
  ref: 'main',
  ref_type: 'branch',
  ref_protected: 'true',
  runner_id: 1,
  user_login: 'release-bot',
  sha: SHA,
};

const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');

export class WorkloadIssuer {
  url = '';
  private readonly keys = generateKeyPairSync('rsa', { modulusLength: 2048 });
  /** The subjects of GitHub's jobs, by the `Authorization` header with which they ask for a token. */
  private readonly githubJobs = new Map<string | undefined, string>();
  private readonly server = createServer((request, response) => {
    const body = this.answer(request);
    response.writeHead(body === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body ?? {}));
  });

  static async start(): Promise<WorkloadIssuer> {
    const issuer = new WorkloadIssuer();
    await once(issuer.server.listen(0, '127.0.0.1'), 'listening');
    issuer.url = `http://127.0.0.1:${(issuer.server.address() as AddressInfo).port}`;
    return issuer;
  }

  /** Its entry in OIDC_ISSUERS. */
  entry(name: string, audience: string, realm = 'tenants'): Claims {
    return { name, kind: 'workload', url: this.url, audience, realm };
  }

  /** The variables of a job on GitHub Actions that has the permission `id-token: write`. */
  githubJob(subject: string): Environment {
    const secret = randomUUID();
    this.githubJobs.set(`Bearer ${secret}`, subject);
    return {
      QUORATE_ID_TOKEN: 'github',
      ACTIONS_ID_TOKEN_REQUEST_URL: `${this.url}/idtoken?api-version=2.0`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: secret,
    };
  }

  /** The variables of a job on GitLab that declares QUORATE_ID_TOKEN under `id_tokens`. */
  gitlabJob(subject: string, audience: string): Environment {
    return { QUORATE_ID_TOKEN: this.token({ ...GITLAB_CLAIMS, sub: subject, aud: audience }) };
  }

  /** A token for five minutes, unless the claims say otherwise. */
  token(claims: Claims): string {
    const iat = Math.floor(Date.now() / 1000);
    const all = { iss: this.url, jti: randomUUID(), iat, nbf: iat - 5, exp: iat + 300, ...claims };
    const signed = `${encode({ alg: 'RS256', typ: 'JWT', kid: KEY_ID })}.${encode(all)}`;
    return `${signed}.${sign('sha256', Buffer.from(signed), this.keys.privateKey).toString('base64url')}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private answer({ url = '', headers }: IncomingMessage): object | undefined {
    const { pathname, searchParams } = new URL(url, this.url);
    if (pathname === '/.well-known/openid-configuration') {
      // Like GitHub's, it has no endpoint for people's logins.
      return {
        issuer: this.url,
        jwks_uri: `${this.url}/jwks`,
        id_token_signing_alg_values_supported: ['RS256'],
      };
    }
    if (pathname === '/jwks') {
      return {
        keys: [{ ...this.keys.publicKey.export({ format: 'jwk' }), kid: KEY_ID, alg: 'RS256', use: 'sig' }],
      };
    }
    const sub = this.githubJobs.get(headers.authorization);
    const aud = searchParams.get('audience') ?? 'https://github.com/acme';
    const isTokenRequest = pathname === '/idtoken' && searchParams.has('api-version') && sub !== undefined;
    return isTokenRequest ? { value: this.token({ ...GITHUB_CLAIMS, sub, aud }) } : undefined;
  }
}
