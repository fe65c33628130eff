import { X509Certificate } from 'node:crypto';
import { text } from './setting-types';

/** Machines get it as a kernel argument, and their whole command line is limited to 2,048 characters. */
const MAX_ROOT_LENGTH = 850;

function isOneCa(pem: string): boolean {
  try {
    return pem.split('-----BEGIN').length === 2 && new X509Certificate(pem).ca;
  } catch {
    return false;
  }
}

export const TLS_SETTINGS = {
  TLS_ROOT_CERT: text
    .transform((v) => v?.replaceAll('\r', '').trim())
    .refine((v) => v === undefined || isOneCa(v), 'must be one CA certificate in PEM, without its key')
    .refine(
      (v) => v === undefined || v.length <= MAX_ROOT_LENGTH,
      `must have at most ${MAX_ROOT_LENGTH} characters to fit the machines' kernel command line; use a CA with an ECDSA key`,
    )
    .describe(
      'PEM certificate of the [private CA](../how-to/https.md#a-private-ca) behind `PUBLIC_URL`, `LINK_URL` and `EMBEDDED_DISCOVERY_URL`, the same for all roles. Every machine gets it. A change reboots linked machines.',
    ),
};
