import { z } from 'zod';
import { port, text } from './setting-types';

export const PUBLIC_DISCOVERY_HOST = 'discovery.talos.dev';

export const DISCOVERY_SETTINGS = {
  DISCOVERY_URL: z
    .url()
    .default(`https://${PUBLIC_DISCOVERY_HOST}/`)
    .describe(
      'Discovery service of clusters that do not use the built-in one: `https://host[:port]/`, or `http://` for plaintext.',
    ),
  EMBEDDED_DISCOVERY_URL: text
    .refine(
      (v) => v === undefined || (URL.canParse(v) && /^https?:\/\/[^/@?#\s]+\/?$/.test(v)),
      'must be https://HOST[:PORT]/, or http:// for plaintext',
    )
    .transform((v) => v?.replace(/\/?$/, '/'))
    .describe(
      'External URL of `DISCOVERY_PORT`, the same for all roles. It turns on [built-in discovery](../how-to/discovery.md) for new clusters.',
    ),
  DISCOVERY_LISTEN_HOST: text.describe('Address that `DISCOVERY_PORT` binds to. If empty, `LISTEN_HOST`.'),
  DISCOVERY_PORT: port.default(8093).describe('gRPC port of the built-in discovery service.'),
  DISCOVERY_TLS_CERT: text.describe(
    'PEM certificate chain for `DISCOVERY_PORT`. If it comes from a file, a renewal needs no restart. If empty, the port is plaintext.',
  ),
  DISCOVERY_TLS_KEY: text.describe('PEM key of `DISCOVERY_TLS_CERT`.'),
};
