/**
 * Sets the cluster endpoint after all patches. KubePrism connects to it without SNI, so a machine with KubePrism gets
 * an endpoint that needs none. Talos also uses the endpoint as the issuer and audience of service-account tokens;
 * both are pinned, so that tokens stay valid when the endpoint changes.
 */
import { isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import type { MachineConfigInput } from '../machine-config-input';
import { mergeDocuments } from '../merge/strategic-merge';

const ISSUER_FLAGS = ['service-account-issuer', 'api-audiences'];

export function withEndpoint(documents: ConfigMap[], input: MachineConfigInput): ConfigMap[] {
  const { role, kubePrismEndpoint = input.endpoint, issuer = input.endpoint } = input;
  if (kubePrismEndpoint === input.endpoint && issuer === input.endpoint) {
    return documents;
  }
  const main = documents.find(isV1Alpha1) ?? {};
  // Do not pin the token issuer if a patch replaced `cluster.apiServer` with documents: Talos refuses both together.
  if (role === 'control-plane' && valueAt(main, 'cluster.apiServer') === undefined) {
    return mergeDocuments(documents, [{ cluster: { controlPlane: { endpoint: issuer } } }]);
  }
  const endpoint =
    valueAt(main, 'machine.features.kubePrism.enabled') === false ? input.endpoint : kubePrismEndpoint;
  const pinned =
    role === 'control-plane' && endpoint !== issuer
      ? ISSUER_FLAGS.filter((flag) => valueAt(main, `cluster.apiServer.extraArgs.${flag}`) === undefined)
      : [];
  const extraArgs = Object.fromEntries(pinned.map((flag) => [flag, issuer]));
  return mergeDocuments(documents, [
    { cluster: { controlPlane: { endpoint }, ...(pinned.length > 0 && { apiServer: { extraArgs } }) } },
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
