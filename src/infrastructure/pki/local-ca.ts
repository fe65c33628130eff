/** The root CA of an installation without a public certificate. Browsers and machines trust it, so it can sign for one address only. */
import { isIPv4 } from 'node:net';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import { CertificateAuthority } from './certificate-authority';
import { x509 } from './webcrypto';

const NAME_CONSTRAINTS = '2.5.29.30';
const TAGS = { sequence: 0x30, permitted: 0xa0, excluded: 0xa1, dnsName: 0x82, ipAddress: 0x87 } as const;

/** One DER element of less than 256 bytes. */
function element(tag: keyof typeof TAGS, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const length = content.length < 0x80 ? [content.length] : [0x81, content.length];
  return Buffer.concat([Buffer.from([TAGS[tag], ...length]), content]);
}

const ofName = (name: string): Buffer => element('sequence', element('dnsName', Buffer.from(name)));
/** @param range an address and its mask. */
const ofRange = (range: Buffer): Buffer => element('sequence', element('ipAddress', range));

/** A constraint limits only names of its own kind, so each case also rules out the other kind (RFC 5280, 4.2.1.10). */
function constraintsFor(address: string): Buffer {
  if (isIPv4(address)) {
    const range = Buffer.from([...address.split('.').map(Number), 255, 255, 255, 255]);
    return element('sequence', element('permitted', ofRange(range), ofName('invalid')));
  }
  const allAddresses = [ofRange(Buffer.alloc(8)), ofRange(Buffer.alloc(32))];
  return element('sequence', element('permitted', ofName(address)), element('excluded', ...allAddresses));
}

/** Keeps the certificate within the limit of `TLS_ROOT_CERT`. */
const MAX_NAME_LENGTH = 100;

/** @param address a DNS name or an IPv4 address. */
export function createLocalCa(address: string, now: Date): Promise<CertificateAndKey> {
  if (!/^[a-z\d][a-z\d.-]*$/.test(address) || address.length > MAX_NAME_LENGTH) {
    throw new Error(
      `the address must be an IPv4 address, or a lower-case DNS name of at most ${MAX_NAME_LENGTH} characters`,
    );
  }
  const constraints = new x509.Extension(NAME_CONSTRAINTS, true, constraintsFor(address));
  return CertificateAuthority.create({
    kind: 'p256',
    organization: 'Quorate local CA',
    now,
    extensions: [constraints],
  });
}
