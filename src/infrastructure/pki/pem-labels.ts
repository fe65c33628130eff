/** Talos labels an Ed25519 key `ED25519 PRIVATE KEY` around ordinary PKCS#8, which OpenSSL (so Node) refuses to read. */

const TALOS = 'ED25519 PRIVATE KEY';
const STANDARD = 'PRIVATE KEY';

const relabel = (pem: string, from: string, to: string): string =>
  pem
    .replace(`-----BEGIN ${from}-----`, `-----BEGIN ${to}-----`)
    .replace(`-----END ${from}-----`, `-----END ${to}-----`);

/** Relabels a Talos key for Node's TLS and crypto. Other labels are unchanged. */
export const toStandardLabel = (keyPem: string): string => relabel(keyPem, TALOS, STANDARD);

/** Relabels an Ed25519 PKCS#8 key for machine configs and talosconfigs. */
export const toTalosLabel = (keyPem: string): string => relabel(keyPem, STANDARD, TALOS);
