/** The root CA of an installation without a public certificate. Browsers and machines trust it, so it can sign for one address only. */
import { AsnConvert } from '@peculiar/asn1-schema';
import {
  GeneralName,
  GeneralSubtree,
  GeneralSubtrees,
  id_ce_nameConstraints,
  NameConstraints,
} from '@peculiar/asn1-x509';
import { isIPv4 } from 'node:net';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import { CertificateAuthority } from './certificate-authority';
import { x509 } from './webcrypto';

const subtrees = (...names: Partial<GeneralName>[]): GeneralSubtrees =>
  new GeneralSubtrees(names.map((name) => new GeneralSubtree({ base: new GeneralName(name) })));

/** A constraint limits only names of its own kind, so each case also rules out the other kind (RFC 5280, 4.2.1.10). */
function constraintsFor(address: string): NameConstraints {
  return new NameConstraints(
    isIPv4(address)
      ? { permittedSubtrees: subtrees({ iPAddress: `${address}/32` }, { dNSName: 'invalid' }) }
      : {
          permittedSubtrees: subtrees({ dNSName: address }),
          excludedSubtrees: subtrees({ iPAddress: '0.0.0.0/0' }, { iPAddress: '::/0' }),
        },
  );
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
  const constraints = new x509.Extension(
    id_ce_nameConstraints,
    true,
    AsnConvert.serialize(constraintsFor(address)),
  );
  return CertificateAuthority.create({
    kind: 'p256',
    organization: 'Quorate local CA',
    now,
    extensions: [constraints],
  });
}
