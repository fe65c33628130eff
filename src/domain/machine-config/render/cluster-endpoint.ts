/**
 * Sets the cluster endpoint after all patches. KubePrism connects to it without SNI, so a machine with KubePrism gets
 * an endpoint that needs none. Talos also uses the endpoint as the issuer and audience of service-account tokens;
 * both are pinned, so that tokens stay valid when the endpoint changes.
 */
import { identityOf, isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import { IN_CLUSTER_KEYS_URL, isInClusterIssuer } from '../in-cluster-issuer';
import type { MachineConfigInput } from '../machine-config-input';
import { mergeDocuments } from '../merge/strategic-merge';

export function withEndpoint(documents: ConfigMap[], input: MachineConfigInput): ConfigMap[] {
  const { role, kubePrismEndpoint = input.endpoint, issuer = input.endpoint } = input;
  if (kubePrismEndpoint === input.endpoint && issuer === input.endpoint) {
    return documents;
  }
  const main = documents.find(isV1Alpha1) ?? {};
  const endpoint =
    valueAt(main, 'machine.features.kubePrism.enabled') === false ? input.endpoint : kubePrismEndpoint;
  if (role !== 'control-plane' || endpoint === issuer) {
    return setEndpoint(documents, endpoint);
  }
  // A patch has replaced `cluster.apiServer` with documents. Talos takes the issuer from the endpoint without any flag.
  if (valueAt(main, 'cluster.apiServer') === undefined && !isInClusterIssuer(issuer)) {
    return setEndpoint(documents, issuer);
  }
  return withIssuer(setEndpoint(documents, endpoint), issuer);
}

const setEndpoint = (documents: ConfigMap[], endpoint: string): ConfigMap[] =>
  mergeDocuments(documents, [{ cluster: { controlPlane: { endpoint } } }]);

/** Sets the flags that no patch has set. Talos refuses `cluster.apiServer` together with the document that replaces it. */
function withIssuer(documents: ConfigMap[], issuer: string): ConfigMap[] {
  const replacement = documents.find((document) => identityOf(document).kind === 'KubeAPIServerConfig');
  const isUnset = (flag: string): boolean =>
    (replacement === undefined
      ? valueAt(documents.find(isV1Alpha1) ?? {}, `cluster.apiServer.extraArgs.${flag}`)
      : valueAt(replacement, `extraArgs.${flag}`)) === undefined;
  const isServed = isInClusterIssuer(issuer) && isUnset('service-account-issuer');
  const flags = Object.entries({
    'service-account-issuer': issuer,
    'api-audiences': issuer,
    ...(isServed && { 'service-account-jwks-uri': IN_CLUSTER_KEYS_URL }),
  }).filter(([flag]) => isUnset(flag));
  if (flags.length === 0) {
    return documents;
  }
  const extraArgs = Object.fromEntries(flags);
  const names = [issuer.replace('https://', '')];
  return mergeDocuments(documents, [
    replacement === undefined
      ? { cluster: { apiServer: { extraArgs, ...(isServed && { certSANs: names }) } } }
      : {
          apiVersion: 'v1alpha1',
          kind: 'KubeAPIServerConfig',
          extraArgs,
          ...(isServed && { certExtraSANs: names }),
        },
  ]);
}

/** An API server signs with its first issuer and accepts them all, so earlier tokens stay valid. */
export function withPublicIssuer(documents: ConfigMap[], publicIssuer: string | undefined): ConfigMap[] {
  const main = documents.find(isV1Alpha1) ?? {};
  if (publicIssuer === undefined || valueAt(main, 'cluster.apiServer') === undefined) {
    return documents;
  }
  const patched = valueAt(main, 'cluster.apiServer.extraArgs.service-account-issuer');
  const earlier = [patched ?? valueAt(main, 'cluster.controlPlane.endpoint') ?? []].flat();
  const set = (documentsSoFar: ConfigMap[], value: ConfigMap[string]): ConfigMap[] =>
    mergeDocuments(documentsSoFar, [
      { cluster: { apiServer: { extraArgs: { 'service-account-issuer': value } } } },
    ]);
  return set(patched === undefined ? documents : set(documents, { $patch: 'delete' }), [
    publicIssuer,
    ...earlier,
  ]);
}
