/** The patches that the platform adds to a template's. Applying, validating and previewing all take them from here. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { EXAMPLE_URLS, type ClusterUrls } from '../clusters/cluster-urls';
import { AUDIT_ROOTS_PATCH, auditPatch } from './audit-patch';
import { usesKonnectivity } from '../konnectivity/konnectivity';
import { konnectivityPatch, type EarlierServer } from '../konnectivity/server-patch';
import { servingChainPatch, type ServingChain } from '../konnectivity/serving-chain';
import { linkPatches } from '../link/join-configuration';
import { trustedRootPatch } from '../link/trusted-root';
import type { WeightedPatch } from '../machine-config/machine-config-input';
import { SERVING_CERTIFICATE_PATCH } from '../metrics-server/serving-certificates';
import { etcdQuotaOf } from '../sizes/size-tiers';
import { hasConfigFix } from './config-revisions';
import { LOCAL_API_SERVER_PATCH, managedPatches } from './managed-patches';
import { withImageOverrides, type PlatformImages } from './platform-images';
import { autoscalerPatch, type AutoscalerPlacement } from '../autoscaling/autoscaler-patch';

export interface PlatformPatchesInput {
  readonly spec: ClusterSpec;
  readonly role: 'control-plane' | 'worker';
  readonly managed: boolean;
  /** The Talos version at cluster creation, without `v`. */
  readonly contractVersion: string;
  readonly konnectivityDefault: boolean;
  /** Absent for a cluster that has no config fixes. */
  readonly configRevision?: number | undefined;
  /** Set for a machine that connects through the link. A template alone does not say which machines do. */
  readonly linkUrl?: string | undefined;
  /** The private root CA of the link, the built-in discovery service and the audit receiver. */
  readonly rootCert?: string | undefined;
  /** Checked when the server starts, and not with templates, because an error could quote it to a tenant. */
  readonly operatorPatch?: WeightedPatch | undefined;
  readonly images?: PlatformImages | undefined;
  /** Set if the cluster's platform config is from before the newest konnectivity server pod. */
  readonly earlierServer?: EarlierServer | undefined;
  /** The machine's own memory, so that a resize changes no config of the machines that it replaces. */
  readonly memoryBytes?: number | undefined;
  /** A template alone does not say which ID its cluster has. */
  readonly urls?: ClusterUrls;
  /** Set for a control-plane machine of a cluster with an autoscaled pool. */
  readonly autoscaler?: AutoscalerPlacement;
  /** Set for a control-plane machine with konnectivity, from its cluster's first CA rotation on. */
  readonly servingChain?: ServingChain | undefined;
  /** True in the first two phases of a rotation that replaces the signing key. */
  readonly reviewsBothKeys?: boolean;
}

export interface PlatformPatch extends WeightedPatch {
  /** Previews show the patch to the tenant. */
  readonly visible?: true;
}

/** Lists the patches in the order in which they are applied. */
export function platformPatches(input: PlatformPatchesInput): PlatformPatch[] {
  const { spec, role, managed, contractVersion, operatorPatch, urls = EXAMPLE_URLS } = input;
  const { auditLog, metricsServer } = spec.features;
  const isControlPlane = role === 'control-plane';
  const etcdQuotaBytes = etcdQuotaOf(spec.controlPlane.source);
  return [
    ...(managed && isControlPlane && operatorPatch !== undefined ? [operatorPatch] : []),
    ...(managed ? managedPatches({ role, contractVersion, etcdQuotaBytes }) : []),
    ...(isControlPlane && usesKonnectivity(input) ? [{ ...serverPatch(input), visible: true as const }] : []),
    ...(isControlPlane && auditLog ? [{ ...auditPatch(auditLog, urls.audit), visible: true as const }] : []),
    ...(isControlPlane ? controlPlaneFixes(input).map((fix) => ({ ...fix, visible: true as const })) : []),
    ...(!isControlPlane && metricsServer ? [{ ...SERVING_CERTIFICATE_PATCH, visible: true as const }] : []),
    ...(input.autoscaler ? [withImageOverrides(autoscalerPatch(input.autoscaler), input.images)] : []),
    ...(input.servingChain ? [servingChainPatch(input.servingChain)] : []),
    ...installationPatches(input),
  ].sort(inPatchOrder);
}

/** How a machine reaches this installation. */
const installationPatches = ({ spec, role, linkUrl, rootCert }: PlatformPatchesInput): WeightedPatch[] => [
  ...(linkUrl === undefined ? [] : linkPatches(linkUrl, role, spec.features.diskEncryption)),
  ...(rootCert === undefined ? [] : [trustedRootPatch(rootCert)]),
];

const serverPatch = ({
  servingChain,
  reviewsBothKeys,
  earlierServer,
  memoryBytes,
  images,
}: PlatformPatchesInput): WeightedPatch =>
  withImageOverrides(
    konnectivityPatch(
      { servesChain: servingChain !== undefined, reviewsBothKeys },
      earlierServer,
      memoryBytes,
    ),
    images,
  );

const controlPlaneFixes = ({ spec, managed, configRevision }: PlatformPatchesInput): WeightedPatch[] => [
  ...(spec.features.auditLog && hasConfigFix('auditTrustsMachineRoots', configRevision)
    ? [AUDIT_ROOTS_PATCH]
    : []),
  ...(managed && hasConfigFix('usesLocalApiServer', configRevision) ? [LOCAL_API_SERVER_PATCH] : []),
];

/** Orders patches by weight, then by name. A tenant's patches keep their template order. */
export const inPatchOrder = (a: WeightedPatch, b: WeightedPatch): number =>
  a.weight - b.weight || (a.origin === 'tenant' || a.name === b.name ? 0 : a.name < b.name ? -1 : 1);
