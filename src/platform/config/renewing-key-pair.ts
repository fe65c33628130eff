/** The certificate of a public port. One that comes from files is read again, so that a renewal needs no restart. */
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import type { Config } from './config';

const REREAD_MS = 10_000;

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Undefined if the port is plaintext. The function returns the same object until the files change. */
export function renewingKeyPair(
  { values, files }: Config,
  role: 'LINK' | 'DISCOVERY',
  now: () => number = () => performance.now(),
): (() => KeyPair) | undefined {
  const certName = `${role}_TLS_CERT` as const;
  const keyName = `${role}_TLS_KEY` as const;
  const { [certName]: cert, [keyName]: key = '' } = values;
  if (cert === undefined) {
    return undefined;
  }
  let current: KeyPair = { cert, key };
  let readAt = now();
  const read = (file: string | undefined, fallback: string): string =>
    file === undefined ? fallback : readFileSync(file, 'utf8').trim();
  return () => {
    if (now() - readAt >= REREAD_MS) {
      readAt = now();
      try {
        const next = { cert: read(files[certName], cert), key: read(files[keyName], key) };
        if (next.cert !== current.cert && next.cert !== '' && next.key !== '') {
          createSecureContext(next);
          current = next;
        }
      } catch {
        // The files are being replaced, or do not fit each other. The expiry alert covers a lasting fault.
      }
    }
    return current;
  };
}
