/** Reads how long a machine has run, and whether that has outlasted its kubelet's serving certificate. */
import { X509Certificate } from 'node:crypto';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { DAY_SECONDS } from '../../../domain/shared/units';
import type { TalosConnection } from '../connection/talos-connection';
import { isMissingFile, readFile } from '../read-file';

type Facts = Pick<MachineFacts, 'uptimeSeconds' | 'podStatusesStale'>;

const KUBELET_CERTIFICATE = '/var/lib/kubelet/pki/kubelet.crt';

/** Each boot gets a new certificate for 365 days less an hour, so a younger machine's is valid. */
const MAY_EXPIRE_AFTER_SECONDS = 364 * DAY_SECONDS;

export async function readBootAge(connection: TalosConnection, deadline: number): Promise<Facts> {
  const [, seconds] = /^(\d{1,9})\./.exec(await readFile(connection, '/proc/uptime', deadline)) ?? [];
  if (seconds === undefined) {
    return {};
  }
  const uptimeSeconds = Number(seconds);
  return uptimeSeconds < MAY_EXPIRE_AFTER_SECONDS
    ? { uptimeSeconds }
    : { uptimeSeconds, ...(await checkCertificate(connection, deadline)) };
}

async function checkCertificate(connection: TalosConnection, deadline: number): Promise<Facts> {
  try {
    const { validTo } = new X509Certificate(await readFile(connection, KUBELET_CERTIFICATE, deadline));
    return { podStatusesStale: Date.parse(validTo) <= Date.now() };
  } catch (error) {
    // A kubelet that gets its certificate from the cluster has no such file, and renews that certificate itself.
    return isMissingFile(error) ? { podStatusesStale: false } : {};
  }
}
