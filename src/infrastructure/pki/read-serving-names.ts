import { isDeepStrictEqual } from 'node:util';
import type { KnownNames } from '../../domain/metrics-server/serving-certificates';
import { x509 } from './webcrypto';

/** A kubelet's request is under 2 KiB. */
const MAX_PEM_LENGTH = 8192;
const ONE_REQUEST = /^-----BEGIN CERTIFICATE REQUEST-----\n[\w+/=\n]+-----END CERTIFICATE REQUEST-----\n?$/;

/**
 * Reads the names in a kubelet's request for a serving certificate. Returns undefined for any request that a kubelet
 * would not write, because Kubernetes's signer may find other names in it than this parser does.
 */
export function readServingNames(pem: string, user: string): KnownNames | undefined {
  if (pem.length > MAX_PEM_LENGTH || !ONE_REQUEST.test(pem)) {
    return undefined;
  }
  try {
    const { subjectName, attributes, extensions } = new x509.Pkcs10CertificateRequest(pem);
    const [extension] = extensions;
    const isUsual =
      isDeepStrictEqual(subjectName.toJSON(), [{ O: ['system:nodes'] }, { CN: [user] }]) &&
      attributes.length === 1 &&
      extensions.length === 1 &&
      extension instanceof x509.SubjectAlternativeNameExtension;
    return isUsual ? namesIn(extension) : undefined;
  } catch {
    return undefined;
  }
}

function namesIn({ names: { items } }: x509.SubjectAlternativeNameExtension): KnownNames | undefined {
  const of = (kind: string): string[] => items.filter(({ type }) => type === kind).map(({ value }) => value);
  const hostnames = of('dns');
  const addresses = of('ip');
  return items.length > 0 && hostnames.length + addresses.length === items.length
    ? { hostnames, addresses }
    : undefined;
}
