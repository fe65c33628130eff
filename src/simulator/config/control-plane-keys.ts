/**
 * The aggregator CA and the service-account keys, from v1alpha1 or from the documents of Talos 1.14. Source:
 * KubeAggregatorCAConfig and KubeServiceAccountConfig in pkg/machinery/config/types/k8s of Talos 1.14.9.
 */
import { keyParses } from '../pki/certificates';
import { decodePem, type ControlPlaneKeys, type ParsedConfig } from './node-config';
import { authorityProblems } from './value-problems';

interface AggregatorDocument {
  readonly issuingCA?: { readonly cert?: string; readonly key?: string };
  readonly acceptedCAs?: readonly string[];
}

interface ServiceAccountDocument {
  readonly issuer?: { readonly privateKey?: string; readonly issuerURL?: string };
  readonly accepted?: { readonly publicKeys?: readonly string[] };
}

const AGGREGATOR = 'KubeAggregatorCAConfig';
const SERVICE_ACCOUNT = 'KubeServiceAccountConfig';

const contentOf = ({ documents }: ParsedConfig, kind: string): object | undefined =>
  documents.find((document) => document.kind === kind)?.content;

const encode = (pem: string): string => Buffer.from(pem).toString('base64');

export const readKeys = (parsed: ParsedConfig): ControlPlaneKeys => ({
  ...readAggregator(parsed),
  ...readServiceAccount(parsed),
});

function readAggregator(
  parsed: ParsedConfig,
): Pick<ControlPlaneKeys, 'aggregatorCa' | 'acceptedAggregatorCas'> {
  const document: AggregatorDocument | undefined = contentOf(parsed, AGGREGATOR);
  const field = parsed.v1alpha1?.cluster?.aggregatorCA;
  const { cert = '', key = '' } =
    document === undefined
      ? { cert: decodePem(field?.crt), key: decodePem(field?.key) }
      : (document.issuingCA ?? {});
  return { aggregatorCa: { certPem: cert, keyPem: key }, acceptedAggregatorCas: document?.acceptedCAs ?? [] };
}

function readServiceAccount(
  parsed: ParsedConfig,
): Pick<ControlPlaneKeys, 'signingKey' | 'acceptedKeys' | 'issuer'> {
  const document: ServiceAccountDocument | undefined = contentOf(parsed, SERVICE_ACCOUNT);
  const { serviceAccount, controlPlane } = parsed.v1alpha1?.cluster ?? {};
  const { privateKey = '', issuerURL = '' } =
    document === undefined
      ? { privateKey: decodePem(serviceAccount?.key), issuerURL: controlPlane?.endpoint }
      : (document.issuer ?? {});
  return { signingKey: privateKey, acceptedKeys: document?.accepted?.publicKeys ?? [], issuer: issuerURL };
}

export function validateKeys(parsed: ParsedConfig, isControlPlane: boolean): string[] {
  const { aggregatorCA, serviceAccount } = parsed.v1alpha1?.cluster ?? {};
  const conflicts = Object.entries({ [AGGREGATOR]: aggregatorCA, [SERVICE_ACCOUNT]: serviceAccount })
    .filter(([kind]) => contentOf(parsed, kind) !== undefined)
    .flatMap(([kind, field]) => [
      ...(isControlPlane ? [] : [`${kind} is only allowed on control plane machines`]),
      ...(field ? [`the section that ${kind} replaces is already set in v1alpha1 config`] : []),
    ]);
  return isControlPlane ? [...conflicts, ...keyProblems(readKeys(parsed))] : conflicts;
}

function keyProblems({
  aggregatorCa,
  acceptedAggregatorCas,
  signingKey,
  issuer,
}: ControlPlaneKeys): string[] {
  const { certPem, keyPem } = aggregatorCa;
  return [
    ...(certPem === '' || keyPem === ''
      ? ['cluster.aggregatorCA is required on control plane nodes']
      : authorityProblems('cluster.aggregatorCA', { crt: encode(certPem), key: encode(keyPem) })),
    ...acceptedAggregatorCas.flatMap((pem, index) =>
      authorityProblems(`accepted CA #${index}`, { crt: encode(pem) }),
    ),
    ...(keyParses(signingKey) ? [] : ['cluster.serviceAccount.key: failed to parse private key']),
    ...(issuer === '' ? ['service issuer URL is required'] : []),
  ];
}
