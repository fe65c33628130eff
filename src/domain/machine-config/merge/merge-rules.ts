/** Fields with special strategic merge rules, from the struct tags of Talos's config types. */

/** Rules are keyed by `<kind>:<path>`. The kind is empty for v1alpha1, and `[]` stands for list items. */
export type MergeRule =
  | { readonly how: 'replace' }
  /** A list element is identified by the first of these keys that it has. */
  | { readonly how: 'by-key'; readonly keys: readonly string[] }
  /** Like `by-key`, but replaces the matching element instead of merging into it. */
  | { readonly how: 'replace-by-key'; readonly keys: readonly string[] }
  /** Each mapping entry is replaced, not merged. */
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
