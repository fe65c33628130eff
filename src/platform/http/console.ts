import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { share } from './shared-body';

export const CONSOLE_DIR = path.resolve(__dirname, '../../../dist-console');

const TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.webp': 'image/webp',
  '.woff2': 'font/woff2',
};
/** Content encodings, in order of preference. */
const ENCODINGS = { br: '.br', gzip: '.gz' } as const;
const NONCE = '__CSP_NONCE__';

export interface ConsoleOptions {
  readonly dir: string;
  readonly isSecure: boolean;
}

/** Serves the console's files, if it is built. */
export function serveConsole(fastify: FastifyInstance, { dir, isSecure }: ConsoleOptions): void {
  const page = path.join(dir, 'index.html');
  if (!existsSync(page)) {
    return;
  }
  const transport = isSecure ? { 'strict-transport-security': 'max-age=31536000' } : {};
  for (const file of assetsOf(dir)) {
    const bodies = new Map(
      Object.entries(ENCODINGS).flatMap(([encoding, suffix]) =>
        existsSync(file + suffix) ? [[encoding, share(readFileSync(file + suffix))]] : [],
      ),
    );
    const plain = share(readFileSync(file));
    const type = TYPES[path.extname(file)] ?? 'application/octet-stream';
    fastify.get(`/${path.relative(dir, file).split(path.sep).join('/')}`, (request, reply) => {
      const accepted = String(request.headers['accept-encoding']).split(/[\s,;]+/);
      const encoding = [...bodies.keys()].find((one) => accepted.includes(one));
      return reply
        .headers({
          ...transport,
          'content-type': type,
          // Assets can be cached forever, because their names contain a content hash.
          'cache-control': 'public, max-age=31536000, immutable',
          'cross-origin-resource-policy': 'same-origin',
          vary: 'accept-encoding',
          ...(encoding === undefined ? {} : { 'content-encoding': encoding }),
        })
        .send(bodies.get(encoding ?? '') ?? plain);
    });
  }
  const html = readFileSync(page, 'utf8');
  fastify.get('/*', (request: FastifyRequest, reply: FastifyReply) => {
    if (!isPage(request)) {
      reply.callNotFound();
      return;
    }
    const nonce = randomBytes(16).toString('base64');
    void reply
      .headers({
        ...transport,
        'content-type': 'text/html; charset=utf-8',
        'cache-control': 'no-cache',
        'content-security-policy': policy(nonce),
        'cross-origin-opener-policy': 'same-origin',
        'permissions-policy': 'camera=(), geolocation=(), microphone=()',
      })
      .send(html.replace(NONCE, nonce));
  });
}

const assetsOf = (dir: string): readonly string[] =>
  readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !/\.(html|br|gz)$/.test(entry.name))
    .map((entry) => path.join(entry.parentPath, entry.name));

/** HTML requests get the single-page app, which does its own routing. Other requests get 404. */
function isPage({ url, headers }: FastifyRequest): boolean {
  const wantsHtml = headers.accept?.includes('text/html') === true;
  return wantsHtml && !/^\/(api|assets|problems)(\/|$)/.test(url.split('?')[0] ?? '');
}

/** The content security policy: same-origin scripts only. Runtime style tags need the nonce. */
const policy = (nonce: string): string =>
  [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${nonce}'`,
    "img-src 'self'",
    "font-src 'self'",
    "connect-src 'self'",
    "form-action 'self'",
    "base-uri 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
