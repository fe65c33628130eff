/** Fields with special strategic merge rules, from the struct tags of Talos's config types. */

/** How one config field is merged. Rules are keyed by `<kind>:<path>`; v1alpha1 has no kind, and `[]` means list items. */
export type MergeRule =
  | { readonly how: 'replace' }
  /** Merges list elements that match by key. An element's key is the first of `keys` that it has. */
  | { readonly how: 'by-key'; readonly keys: readonly string[] }
  /** Replaces the list element that matches by key, instead of merging into it. */
  | { readonly how: 'replace-by-key'; readonly keys: readonly string[] }
  /** Replaces each entry of a mapping, instead of merging into it. */
  | { readonly how: 'replace-entries' };

const replace: MergeRule = { how: 'replace' };

const RULES: Readonly<Record<string, MergeRule>> = {
  ':cluster.network.podSubnets': replace,
  ':cluster.network.serviceSubnets': replace,
  ':cluster.apiServer.auditPolicy': replace,
  ':cluster.apiServer.admissionControl': { how: 'by-key', keys: ['name'] },
  ':machine.network.interfaces': { how: 'by-key', keys: ['interface', 'deviceSelector'] },
  ':machine.network.interfaces.[].vlans': { how: 'by-key', keys: ['vlanId'] },
  'NetworkRuleConfig:ingress': replace,
  'NetworkRuleConfig:portSelector.ports': replace,
  'ResolverConfig:searchDomains.domains': replace,
  'ExtensionServiceConfig:configFiles': { how: 'by-key', keys: ['mountPath'] },
  'ImageVerificationConfig:rules': { how: 'replace-by-key', keys: ['image'] },
  'KubeNetworkConfig:podSubnets': replace,
  'KubeNetworkConfig:serviceSubnets': replace,
  'KubeAuditPolicyConfig:configuration': replace,
  'KubeAuthenticationConfig:configuration': replace,
  'KubeCredentialProviderConfig:configuration': replace,
  'KubeStaticPodConfig:pod': replace,
  'CRIBaseRuntimeSpecConfig:overrides': replace,
  'BGPInstanceConfig:advertise': replace,
  'BGPInstanceConfig:importRoutes': replace,
  'BGPInstanceConfig:neighbors': replace,
};

export function mergeRule(kind: string, path: readonly string[]): MergeRule | undefined {
  if (path.at(-1) === 'extraArgs') {
    return { how: 'replace-entries' };
  }
  return RULES[`${kind}:${path.join('.')}`];
}
