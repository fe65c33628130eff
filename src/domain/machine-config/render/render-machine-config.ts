/**
 * Renders a machine's config: Talos's default base, then every patch by weight. Always starts from scratch, because
 * patches append to lists and so are not idempotent.
 */
import { DomainError } from '../../shared/errors';
import { withKubeSpanMtu } from './kubespan-mtu';
import { withKubeSpanSettings } from './kubespan-settings';
import { withTuning } from '../component-tuning';
import { applyPatch } from '../merge/apply-patch';
import { baseClusterSection } from './base-cluster-section';
import { baseMachineSection } from './base-machine-section';
import { withEndpoint, withPublicIssuer } from './cluster-endpoint';
import { identityOf, isV1Alpha1, printConfigDocuments, valueAt, type ConfigMap } from '../config-document';
import { installerImage } from './installer-image';
import type { MachineConfigBase, MachineConfigInput, WeightedPatch } from '../machine-config-input';
import { withoutServingRequest } from './kubelet-certificate';
import { withFamilyNodeMask } from './node-mask';
import { withRegistryMirrors } from './registry-mirrors';
import { withTaints } from './register-with-taints';
import { mergeDocuments } from '../merge/strategic-merge';
import { talosContract } from '../../versions/talos-contract';
import { talosHas } from '../../versions/talos-capabilities';
import { withKeyDocuments } from './key-documents';
import { withReviewedIssuers } from './reviewed-issuers';

/** Renders a machine config; equal inputs give equal YAML. Throws DomainError `invalid`, naming any patch that fails. */
export function renderMachineConfig(input: MachineConfigInput): string {
  return printConfigDocuments(renderDocuments(input));
}

/** Returns the installer image of a machine's config, which a patch may override. Talos upgrades use it too. */
export function installerOf(input: MachineConfigInput): string {
  return installerIn(renderDocuments(input)) ?? installerImage(input);
}

function renderDocuments(input: MachineConfigInput): ConfigMap[] {
  const documents = byWeight(input.patches).reduce(applyWeighted, baseDocuments(input));
  const addressed = withReviewedIssuers(withPublicIssuer(withEndpoint(documents, input), input.publicIssuer));
  const reachable = input.keepsOwnKubeletCertificate ? withoutServingRequest(addressed) : addressed;
  const settled = settleDocuments(withGrubArgs(reachable, input.linkArgs), input);
  const routed = input.allowDownPeerBypass
    ? withKubeSpanSettings(settled, { allowDownPeerBypass: true })
    : settled;
  const complete = withRegistryMirrors(
    withKubeSpanMtu(withTaints(routed, input.registerWithTaints), input.linkMtu),
    input.registryMirrors,
  );
  const keyed = input.acceptsBothKeys ? withKeyDocuments(complete, input.secrets) : complete;
  return withTuning(keyed, input.tuning);
}

/** Without `grubUseUKICmdline`, GRUB ignores the image's kernel arguments. With it, Talos refuses `extraKernelArgs`. */
function withGrubArgs(documents: ConfigMap[], args: readonly string[] = []): ConfigMap[] {
  const main = documents.find(isV1Alpha1) ?? {};
  const patched = valueAt(main, 'machine.install.extraKernelArgs');
  const nameOf = (arg: unknown): string | undefined => String(arg).split('=')[0];
  const taken = Array.isArray(patched) ? patched.map(nameOf) : [];
  const extraKernelArgs = args.filter((arg) => !taken.includes(nameOf(arg)));
  return extraKernelArgs.length === 0 || valueAt(main, 'machine.install.grubUseUKICmdline') === true
    ? documents
    : mergeDocuments(documents, [{ machine: { install: { extraKernelArgs } } }]);
}

export function patchedInstallDisk(input: MachineConfigInput): string | undefined {
  const main = renderDocuments({ ...input, installDisk: '' }).find(isV1Alpha1) ?? {};
  const disk = valueAt(main, 'machine.install.disk');
  return typeof disk === 'string' && disk !== '' ? disk : undefined;
}

export const installDiskPatch = (disk: string): WeightedPatch => ({
  name: 'install-disk',
  weight: 1000,
  origin: 'managed',
  content: JSON.stringify({ machine: { install: { disk } } }),
});

/** Talos evaluates this selector itself, and prefers it to `install.disk`. */
export const WITHOUT_DISK_SELECTOR: WeightedPatch = {
  name: 'no-disk-selector',
  weight: 1000,
  origin: 'managed',
  content: JSON.stringify({ machine: { install: { diskSelector: { $patch: 'delete' } } } }),
};

/** Resolves the patches' conflicts with the base config (installer tag, KubeSpan, hostname) and with Talos's flags. */
export function settleDocuments(
  documents: ConfigMap[],
  input: Pick<MachineConfigInput, 'talosVersion' | 'renamesNodeMask' | 'hostname' | 'keepsHostname'>,
): ConfigMap[] {
  const masked =
    input.renamesNodeMask === true || talosHas('setsNodeMaskFlags', input.talosVersion)
      ? withFamilyNodeMask(documents)
      : documents;
  const tagged = withOneKubeSpan(withInstallerTag(masked, input.talosVersion));
  return withOneHostname(tagged, input.hostname).map((document) => {
    const { hostname, ...automatic } = document;
    const yields = Boolean(document['auto']) && !(input.keepsHostname === true && document['auto'] === 'off');
    return document['kind'] === 'HostnameConfig' && hostname === input.hostname && yields
      ? automatic
      : document;
  });
}

/** Talos refuses KubeSpan set in both v1alpha1 and KubeSpanConfig, even if they agree. */
function withOneKubeSpan(documents: ConfigMap[]): ConfigMap[] {
  const field = valueAt(documents.find(isV1Alpha1) ?? {}, 'machine.network.kubespan');
  return JSON.stringify(field) === '{"enabled":true}' &&
    documents.some((d) => d['kind'] === 'KubeSpanConfig' && d['enabled'] === true)
    ? mergeDocuments(documents, [{ machine: { network: { kubespan: { $patch: 'delete' } } } }])
    : documents;
}

export function baseDocuments(input: MachineConfigBase): ConfigMap[] {
  const contract = talosContract(input.contractVersion);
  const v1alpha1: ConfigMap = {
    version: 'v1alpha1',
    debug: false,
    persist: true,
    machine: baseMachineSection(input, contract),
    cluster: baseClusterSection(input, contract),
  };
  // Omit the hostname's `auto` field: Talos refuses it together with a fixed hostname.
  const hostname = { apiVersion: 'v1alpha1', kind: 'HostnameConfig', hostname: input.hostname };
  return talosHas('multiDocumentConfig', contract) ? [v1alpha1, hostname] : [v1alpha1];
}

/** Drops the base HostnameConfig if a patch sets the hostname in v1alpha1, as was usual before Talos 1.12. */
function withOneHostname(documents: ConfigMap[], hostname: string): ConfigMap[] {
  const named = documents.some((d) => isV1Alpha1(d) && Boolean(valueAt(d, 'machine.network.hostname')));
  return named
    ? documents.filter((d) => identityOf(d).kind !== 'HostnameConfig' || d['hostname'] !== hostname)
    : documents;
}

/** Adds the cluster's Talos version to an untagged installer image, which would otherwise install the latest. */
function withInstallerTag(documents: ConfigMap[], talosVersion: string): ConfigMap[] {
  const image = installerIn(documents);
  return image === undefined || /[:@][^/:@]*$/.test(image)
    ? documents
    : mergeDocuments(documents, [{ machine: { install: { image: `${image}:v${talosVersion}` } } }]);
}

export function installerIn(documents: readonly ConfigMap[]): string | undefined {
  const image = valueAt(documents.find(isV1Alpha1) ?? {}, 'machine.install.image');
  return typeof image === 'string' && image !== '' ? image : undefined;
}

/** Sorts patches by weight. Patches of equal weight keep their order. */
function byWeight(patches: readonly WeightedPatch[]): WeightedPatch[] {
  return [...patches].sort((a, b) => a.weight - b.weight);
}

function applyWeighted(documents: ConfigMap[], patch: WeightedPatch): ConfigMap[] {
  try {
    return applyPatch(documents, patch.content);
  } catch (error) {
    if (!(error instanceof DomainError)) {
      throw error;
    }
    // An error must not reveal the contents of a platform or provider patch to the tenant.
    const owner = patch.origin === 'managed' ? 'platform' : 'provider';
    const what = patch.origin === 'tenant' ? `patch "${patch.name}"` : `a patch of the ${owner}`;
    throw new DomainError('invalid', 'PATCH_NOT_APPLICABLE', `${what}: ${error.message}`, {
      ...error.options,
      cause: error,
    });
  }
}
