/**
 * Removes replaced CAs from the ConfigMap from which the scheduler, the controller manager and aggregated API servers
 * read their client CAs. API servers only ever add to it, and create it again with their own CAs when it is deleted.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { trustedBundle } from '../../domain/machine-config/secrets/rotate-cas';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { EXTENSION_CONFIG_MAP } from '../../domain/rotation/credential-record';
import { DomainError } from '../../domain/shared/errors';
import { parseResponse } from './kubernetes-response';
import type { ObjectApi } from './object-api';

const REF = { apiVersion: 'v1', kind: 'ConfigMap', namespace: 'kube-system', name: EXTENSION_CONFIG_MAP };
const PATH = `/api/v1/namespaces/${REF.namespace}/configmaps/${REF.name}`;
const ConfigMap = z.object({ data: z.record(z.string(), z.string()).default({}) });

const POLL_MS = 200;
const POLLS = 25;

export async function dropReplacedCas(api: ObjectApi, secrets: SecretsBundle): Promise<void> {
  if ((await inspect(api, secrets)) !== 'stale') {
    return;
  }
  await api.call(REF, { method: 'DELETE', path: PATH }, [404]);
  let found = await inspect(api, secrets);
  for (let poll = 0; found === 'missing' && poll < POLLS; poll += 1) {
    await sleep(POLL_MS);
    found = await inspect(api, secrets);
  }
  if (found !== 'current') {
    const problem = found === 'stale' ? 'it has a replaced CA again' : 'no API server has created it again';
    throw new DomainError(
      'unavailable',
      'KUBERNETES_UNAVAILABLE',
      `the ConfigMap was deleted, but ${problem}`,
    );
  }
}

async function inspect(api: ObjectApi, secrets: SecretsBundle): Promise<'current' | 'stale' | 'missing'> {
  const { status, body } = await api.call(REF, { method: 'GET', path: PATH }, [404]);
  if (status === 404) {
    return 'missing';
  }
  const { data } = parseResponse(ConfigMap, body);
  const isCurrent =
    hasOnly(data['client-ca-file'], trustedBundle(secrets, 'k8s')) &&
    hasOnly(data['requestheader-client-ca-file'], trustedBundle(secrets, 'k8sAggregator'));
  return isCurrent ? 'current' : 'stale';
}

function hasOnly(published: string | undefined, trusted: string): boolean {
  const allowed = certificatesIn(trusted);
  return certificatesIn(published ?? '').every((certificate) => allowed.includes(certificate));
}

/** Returns each certificate of a PEM text without its line breaks, which Kubernetes may have changed. */
const certificatesIn = (pem: string): string[] =>
  pem.replaceAll(/\s/g, '').split('-----ENDCERTIFICATE-----').filter(Boolean);
