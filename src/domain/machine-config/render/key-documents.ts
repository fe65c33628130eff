/**
 * Lets an API server accept both the old and the new aggregator CA and signing key during a rotation. Only Talos's
 * documents can list a second one, and Talos refuses each together with its v1alpha1 field.
 */
import { isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import { mergeDocuments } from '../merge/strategic-merge';
import { alsoTrusted, alsoVerifying } from '../secrets/rotate-cas';
import type { SecretsBundle } from '../secrets/secrets-bundle';

export const withKeyDocuments = (documents: ConfigMap[], secrets: SecretsBundle): ConfigMap[] =>
  withSigningKeys(withAggregatorCas(documents, secrets), secrets);

function withAggregatorCas(documents: ConfigMap[], secrets: SecretsBundle): ConfigMap[] {
  const acceptedCAs = [...alsoTrusted(secrets, 'k8sAggregator')];
  const { crt: cert, key } = secrets.certs.k8sAggregator;
  return acceptedCAs.length === 0
    ? documents
    : replaceField(documents, 'aggregatorCA', {
        kind: 'KubeAggregatorCAConfig',
        issuingCA: { cert, key },
        acceptedCAs,
      });
}

/** Talos takes the issuer and the audience of the v1alpha1 field from the endpoint, so the document changes neither. */
function withSigningKeys(documents: ConfigMap[], secrets: SecretsBundle): ConfigMap[] {
  const other = alsoVerifying(secrets);
  const issuerURL = valueAt(documents.find(isV1Alpha1) ?? {}, 'cluster.controlPlane.endpoint') ?? '';
  return other === undefined
    ? documents
    : replaceField(documents, 'serviceAccount', {
        kind: 'KubeServiceAccountConfig',
        issuer: { privateKey: secrets.certs.k8sServiceAccountKey, issuerURL },
        accepted: { publicKeys: [other] },
      });
}

const replaceField = (documents: ConfigMap[], field: string, document: ConfigMap): ConfigMap[] => [
  ...mergeDocuments(documents, [{ cluster: { [field]: { $patch: 'delete' } } }]),
  { apiVersion: 'v1alpha1', ...document },
];
