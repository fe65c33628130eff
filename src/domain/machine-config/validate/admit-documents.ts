/**
 * Config rules checked only on template sync. The reconciler skips them, so a new rule never blocks a stored cluster.
 */
import { isV1Alpha1, type ConfigMap } from '../config-document';
import { talosContract } from '../talos-contract';
import { BREAKING_RULES } from './breaking-rules';
import type { Finding } from './config-rules';
import { DOCUMENT_RULES } from './document-rules';
import { compileRules, type FieldRule } from './field-rule';
import { FLAG_RULES } from './flag-rules';
import { INTERFACE_RULES } from './interface-rules';
import { V1ALPHA1_RULES } from './v1alpha1-rules';

/** Config fields by the Talos 1.x minor version that added them, according to Talos's config schemas. */
const ADDED: Readonly<Record<number, readonly string[]>> = {
  9: [
    'machine.network.interfaces.*.deviceSelector.permanentAddr',
    'machine.network.interfaces.*.bridgePort',
    'machine.network.searchDomains',
    'machine.registries.mirrors.*.skipFallback',
    'machine.features.imageCache|nodeAddressSortAlgorithm',
    'machine.baseRuntimeSpecOverrides',
    'cluster.apiServer.authorizationConfig',
  ],
  10: ['SideroLinkConfig:uniqueToken'],
  11: [
    'UserVolumeConfig:filesystem.projectQuotaSupport',
    '*:encryption.keys.*.lockToState',
    'VolumeConfig:encryption',
  ],
  12: [
    '*:encryption.keys.*.tpm.options',
    'UserVolumeConfig:volumeType',
    'EthernetConfig:wakeOnLan',
    'machine.network.kubespan.filters.excludeAdvertisedNetworks',
    'machine.install.grubUseUKICmdline',
  ],
  13: [
    'ExistingVolumeConfig:mount.disableAccessTime|secure',
    'UserVolumeConfig|VolumeConfig:mount',
    'cluster.network.cni.flannel.kubeNetworkPoliciesEnabled',
  ],
};

const TOO_NEW = Object.entries(ADDED).flatMap(([minor, patterns]) =>
  patterns.map(
    (pattern): FieldRule => [
      pattern,
      (_, { contract }) => contract < Number(minor) && `needs Talos 1.${minor}`,
      'Remove it, or upgrade Talos first.',
    ],
  ),
);

const CHECKS = [
  compileRules(TOO_NEW, 'CONFIG_KEY_UNKNOWN'),
  compileRules([...V1ALPHA1_RULES, ...INTERFACE_RULES, ...DOCUMENT_RULES, ...FLAG_RULES]),
  compileRules(BREAKING_RULES, 'CONFIG_BREAKS_CLUSTER'),
];

export function admitDocuments(documents: readonly ConfigMap[], talosVersion: string): Finding[] {
  const shared = { main: documents.find(isV1Alpha1) ?? {}, contract: talosContract(talosVersion) };
  return documents.flatMap((document) => CHECKS.flatMap((check) => check({ ...shared, document })));
}
