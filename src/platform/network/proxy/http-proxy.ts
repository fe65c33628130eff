/** A forward proxy. Every connection through it is a CONNECT tunnel, so TLS runs from end to end. */
import { isIPv6, type Socket } from 'node:net';
import { matchExceptions } from './proxy-exceptions';

type Environment = Readonly<Record<string, string | undefined>>;

const TUNNEL_MS = 10_000;

export const PROXY_URL_FORM =
  'an http:// or https:// URL such as http://proxy.example.com:3128, with any credentials percent-encoded';

/** Tenants may see the message, so it has neither the proxy's address nor its password. */
export class ProxyError extends Error {
  override readonly name = 'ProxyError';
}

/** Like curl, it takes a URL without a scheme for http://. Returns undefined if the text is invalid. */
function parseProxyUrl(text: string): { origin: string; credentials: string | undefined } | undefined {
  try {
    const url = new URL(text.includes('://') ? text : `http://${text}`);
    const credentials = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`;
    // An unescaped slash, question mark or hash in a password would make the user name the host.
    return /^https?:$/.test(url.protocol) && url.pathname + url.search + url.hash === '/'
      ? { origin: url.origin, credentials: credentials === ':' ? undefined : credentials }
      : undefined;
  } catch {
    return undefined;
  }
}

export const isProxyUrl = (text: string): boolean => parseProxyUrl(text) !== undefined;

export const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');

export const portOf = ({ protocol, port }: Pick<URL, 'protocol' | 'port'>): number =>
  Number(port || (protocol === 'https:' ? 443 : 80));

export class HttpProxy {
  /** Whether connections to this name or address are direct. */
  readonly isBypassedFor: (host: string, port: number) => boolean;
  private readonly origin: string;
  /** Private at run time too, so that no log of this object has the password. */
  readonly #headers: Readonly<Record<string, string>>;

  /** @param exceptions in the syntax of `NO_PROXY` */
  constructor(
    url: string,
    exceptions = '',
    private readonly timeoutMs = TUNNEL_MS,
  ) {
    const parsed = parseProxyUrl(url);
    if (parsed === undefined) {
      throw new ProxyError(`the proxy must be ${PROXY_URL_FORM}`);
    }
    const { origin, credentials } = parsed;
    this.origin = origin;
    this.isBypassedFor = matchExceptions(exceptions);
    this.#headers =
      credentials === undefined
        ? {}
        : { 'proxy-authorization': `Basic ${Buffer.from(credentials).toString('base64')}` };
  }

  /** Returns a connection to the name or address. Throws ProxyError. */
  async tunnel(host: string, port: number): Promise<Socket> {
    const { buildConnector, Client } = await import('undici');
    const connect = buildConnector({ timeout: this.timeoutMs });
    const client = new Client(this.origin, {
      headersTimeout: this.timeoutMs,
      // undici would check an https:// proxy's certificate against the Host header, which names the destination.
      connect: (options, done) => connect({ ...options, servername: '' }, done),
    });
    const path = `${isIPv6(host) ? `[${host}]` : host}:${port}`;
    const { statusCode, socket } = await client
      .connect({ path, headers: { ...this.#headers, host: path } })
      .catch((error: unknown) => {
        const { code = 'no response' } = error as NodeJS.ErrnoException;
        throw new ProxyError(
          /TIMEOUT/.test(code)
            ? 'the proxy did not respond in time'
            : `the connection to the proxy failed (${code})`,
        );
      })
      .finally(() => void client.destroy());
    if (statusCode !== 200) {
      socket.on('error', () => undefined).destroy();
      throw new ProxyError(
        statusCode === 401 || statusCode === 407
          ? `the proxy requires valid credentials (HTTP ${statusCode})`
          : `the proxy refused or could not open the connection (HTTP ${statusCode})`,
      );
    }
    return socket as Socket;
  }
}

/** The proxy of a server or an agent. They ignore `HTTPS_PROXY`, which their hosts may set for other programs. */
export const outboundProxy = (settings: {
  readonly OUTBOUND_PROXY?: string | undefined;
  readonly OUTBOUND_NO_PROXY?: string | undefined;
}): HttpProxy | undefined =>
  settings.OUTBOUND_PROXY ? new HttpProxy(settings.OUTBOUND_PROXY, settings.OUTBOUND_NO_PROXY) : undefined;

/** The variables of an https:// URL. As in curl, the lower-case names win. */
const readEnvironment = (env: Environment, url: URL): { proxy: string; exceptions: string } => ({
  proxy: url.protocol === 'https:' ? env['https_proxy'] || env['HTTPS_PROXY'] || '' : '',
  exceptions: env['no_proxy'] || env['NO_PROXY'] || '',
});

/** The proxy of `HTTPS_PROXY` and `NO_PROXY`. It ignores a value for other programs, such as a SOCKS proxy. */
export function environmentProxy(env: Environment, url: URL): HttpProxy | undefined {
  const { proxy, exceptions } = readEnvironment(env, url);
  return isProxyUrl(proxy) ? new HttpProxy(proxy, exceptions) : undefined;
}

/** The hint for a failed connection that `HTTPS_PROXY` was meant for, if `environmentProxy` ignored that variable. */
export function explainIgnoredProxy(env: Environment, url: URL): string | undefined {
  const { proxy, exceptions } = readEnvironment(env, url);
  return proxy === '' || isProxyUrl(proxy) || matchExceptions(exceptions)(hostOf(url), portOf(url))
    ? undefined
    : `HTTPS_PROXY was ignored, because it is not ${PROXY_URL_FORM}`;
}
