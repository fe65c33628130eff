/** Says why a machine's certificate is refused. Each cause has a harmless explanation, so none advises a wipe. */
import { formatTime } from '../shared/format-time';
import type { CertificateFault } from './machine-facts';

const COMPARE = "compare the machine's clock with Quorate's";

export function describeCertificateFault(fault: CertificateFault): string {
  switch (fault.is) {
    case 'expired':
      return `the machine's certificate expired at ${formatTime(new Date(fault.at))}; ${COMPARE}, and reboot the machine if they agree`;
    case 'early':
      return `the machine's certificate is not valid before ${formatTime(new Date(fault.at))}; ${COMPARE}`;
    case 'refused':
      return `the machine refuses Quorate's certificate as expired or not valid yet; ${COMPARE}`;
  }
}

/** @param hasConfig whether the machine has had this cluster's config. */
export const describeUnknownCa = (hasConfig: boolean): string =>
  hasConfig
    ? "the machine's certificate is of an unknown CA: another machine may have its address, or its CAs may be newer than Quorate's records"
    : "the machine's certificate is of an unknown CA, so it may belong to another cluster; only a machine in maintenance mode can join";
