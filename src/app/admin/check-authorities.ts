/** The `doctor` check for the validity of the installation's CAs and those of its clusters. */
import { X509Certificate } from 'node:crypto';
import type { SystemPrisma } from '../../database/prisma/prisma-clients';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { CLOCK_SKEW_MS } from '../../domain/shared/clock-skew';
import { formatTime } from '../../domain/shared/format-time';
import { DAY_MS } from '../../domain/shared/units';
import { CA_VALIDITY_MS } from '../../infrastructure/pki/certificate-authority';
import { clustersWithSecretsOutside } from '../../infrastructure/prisma/doctor/find-secrets';
import { ConfigError } from '../../platform/config/config';
import { INSTALLATION_CAS } from './installation-cas';
import type { OpenPlatform } from './open-platform';

const WARN_MS = 365 * DAY_MS;
const MOST_NAMED = 10;

interface Authorities {
  readonly name: string;
  readonly pems: readonly string[];
  readonly fix: string;
}

/** Throws if a CA is not valid now, and returns a warning if one expires within a year. */
export async function checkAuthorities(
  open: OpenPlatform,
  rootCert: string | undefined,
): Promise<string | undefined> {
  const now = Date.now();
  const all = [...httpsCas(rootCert), ...(await installationCas(open)), ...(await clusterCas(open, now))];
  const findings = all.flatMap((authorities) => judge(authorities, now) ?? []);
  const invalid = findings.filter(({ isValid }) => !isValid);
  const shown = [...invalid, ...findings.filter(({ isValid }) => isValid)].map(({ text }) => text);
  const more = shown.length > MOST_NAMED ? [`${shown.length - MOST_NAMED} more clusters are affected.`] : [];
  const report = [...shown.slice(0, MOST_NAMED), ...more].join('\n      ');
  if (invalid.length > 0) {
    throw new ConfigError(report);
  }
  return report === '' ? undefined : report;
}

function judge(
  { name, pems, fix }: Authorities,
  now: number,
): { isValid: boolean; text: string } | undefined {
  const certificates = pems.map((pem) => new X509Certificate(pem));
  const from = Math.max(...certificates.map(({ validFrom }) => Date.parse(validFrom)));
  const to = Math.min(...certificates.map(({ validTo }) => Date.parse(validTo)));
  if (from > now) {
    return {
      isValid: false,
      text: `${name} will not be valid before ${formatTime(new Date(from))}. Check the clock. ${fix}`,
    };
  }
  const isValid = to > now;
  const text = `${name} ${isValid ? 'will expire' : 'expired'} on ${formatTime(new Date(to))}. ${fix}`;
  return to - now < WARN_MS ? { isValid, text } : undefined;
}

function httpsCas(rootCert: string | undefined): Authorities[] {
  const fix = 'Browsers, CLIs and machines depend on it. See "When it expires" in docs/how-to/https.md.';
  return rootCert === undefined ? [] : [{ name: 'The HTTPS CA in TLS_ROOT_CERT', pems: [rootCert], fix }];
}

async function installationCas({ secrets }: OpenPlatform): Promise<Authorities[]> {
  const found: Authorities[] = [];
  for (const [argument, { name, authority }] of Object.entries(INSTALLATION_CAS)) {
    const ca = authority(secrets(), () => new Date());
    if (await ca.exists()) {
      found.push({ name, pems: [await ca.pem()], fix: `Run "quorate-admin ca replace ${argument}".` });
    }
  }
  return found;
}

async function clusterCas({ adoption }: OpenPlatform, now: number): Promise<Authorities[]> {
  const { system, secrets } = adoption();
  const found: Authorities[] = [];
  for (const { id, name } of await listSuspects(system, now)) {
    found.push({
      name: `The CAs of ${name}`,
      pems: pemsOf(await secrets.load(id)),
      fix: 'The tenant renews those of Talos, Kubernetes and, from Talos 1.14 on, the aggregator with "quorate cluster rotate-ca", and all by restoring a backup into a new cluster.',
    });
  }
  return found;
}

const pemsOf = ({ certs: { os, k8s, etcd, k8sAggregator } }: SecretsBundle): string[] =>
  [os, k8s, etcd, k8sAggregator].map(({ crt }) => crt);

/** No CA is older than its cluster's secrets, so most clusters need not be decrypted. */
function listSuspects(system: SystemPrisma, now: number): Promise<{ id: string; name: string }[]> {
  const old = new Date(now - CA_VALIDITY_MS + WARN_MS + DAY_MS);
  const future = new Date(now + CLOCK_SKEW_MS);
  return clustersWithSecretsOutside(system, old, future);
}
