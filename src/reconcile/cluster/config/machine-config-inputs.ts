/** Collects the inputs of a machine's config, and hashes them without needing secrets. */
import { LRUCache } from 'lru-cache';
import { createHash } from 'node:crypto';
import { clusterUrls } from '../../../domain/clusters/cluster-urls';
import { usesGatewayPort, type ClusterMember, type PortRange } from '../../../domain/clusters/gateway-ports';
import { DEFAULT_INSTALL_DISK } from '../../../domain/storage/choose-install-disk';
import { inClusterIssuer } from '../../../domain/machine-config/in-cluster-issuer';
import type { MachineConfigInput, WeightedPatch } from '../../../domain/machine-config/machine-config-input';
import type { EarlierServer } from '../../../domain/konnectivity/server-patch';
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';
import { mayRequestServingCertificate } from '../../../domain/machine-config/render/kubelet-certificate';
import { maySetNodeMask } from '../../../domain/machine-config/render/node-mask';
import { talosHas } from '../../../domain/versions/talos-capabilities';
import { hasOutage } from '../../../domain/machines/machine-outages';
import { hasStagedFix, type StagedFix } from '../../../domain/platform-config/platform-config';
import { inPatchOrder, platformPatches } from '../../../domain/platform-config/platform-patches';
import type { MachineSetView, MachineView } from '../../../domain/planner/model/cluster-snapshot';
import { sortKeys } from '../../../domain/shared/sort-keys';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { configVersions, kubernetesOf } from '../upgrades/machine-kubernetes';
import { rowsForMachine } from './conversion-inputs';
import { goodPatchesOf, revertOf, sparesNewMachines, withGoodFeatures } from './reverted-patches';
import { acceptsBothKeys, hasBoth, retiringSecretsOf, servingChainOf } from './rotation-inputs';
import type { RetiringSecret } from '../../../domain/machine-config/secrets/secrets-bundle';
import { schematicIdFor } from '../provision/wanted-image';
import { TUNNEL_ENDPOINT } from '../../../domain/link/join-configuration';
import { memoizeText } from '../../../domain/shared/memoize-text';
import { hasAutoscaledPool } from '../../../domain/clusters/autoscale-range';
import {
  autoscalerPatch,
  isAutoscalerPatch,
  type AutoscalerPlacement,
} from '../../../domain/autoscaling/autoscaler-patch';
import {
  hasNewPatches,
  hasWorkedWithConfig,
  needsNewPatches,
  predecessorsOf,
  talosVersionFor,
} from './successor-inputs';
import { failedRelease } from '../../../domain/planner/observe/changes/standing-failures';
import { EARLIER_RELEASES } from '../../../domain/autoscaling/autoscaler-pod';

export interface ConfigSettings {
  readonly publicUrl: string;
  /** The gateway's external host:port. */
  readonly gatewayAddress: string;
  /** The gateway port that all clusters share, routed by SNI. */
  readonly gatewayPort: number;
  readonly clusterPorts: PortRange;
  readonly discoveryUrl: string;
  /** The provider gateway's external host:port, which autoscalers call. */
  readonly providerAddress: string;
  readonly embeddedDiscoveryUrl?: string | undefined;
  readonly linkUrl?: string | undefined;
  /** The root CA of the installation's HTTPS endpoints; absent if it is a public one. */
  readonly rootCert?: string | undefined;
  /** The CIDRs in which no worker of a managed cluster may have an address. */
  readonly platformNetworks?: readonly string[];
  /** SideroLink kernel arguments for machine images. Absent without an Image Factory. */
  readonly linkArgs?: readonly string[];
  /** The Image Factory's host[:port]; absent for the public one. */
  readonly imageFactory?: string;
  /** How long a starting machine may go without progress; absent for the default. */
  readonly startupLimitMs?: number;
  /** How long a machine's outage takes to be confirmed; absent for the default. */
  readonly outageLimitMs?: number;
  /** How long a changed control-plane component must run and lead; absent for the default. */
  readonly trialMs?: number;
  /** No Talos upgrade replaces a machine. */
  readonly upgradesInPlace?: boolean;
  readonly hasBackupStore?: boolean;
  /** The operator runs the installation without a backup store on purpose. */
  readonly backupsOff?: boolean;
}

export interface SecretlessInput extends Omit<MachineConfigInput, 'secrets'> {
  /** The install disk selector, which is evaluated when the config is sent. Until then the default disk is a placeholder. */
  readonly installDiskSelector?: string;
  /** How often the cluster's secrets were replaced; absent if never. */
  readonly secretsRevision?: number;
  /** The secrets of which the config has the old value, although a rotation has replaced them. */
  readonly keepsRetiring?: readonly RetiringSecret[];
}

const endpointUrl = ({ endpointHost }: ClusterRow, port: number): string => `https://${endpointHost}:${port}`;

/** A cluster that got its port at creation may be older than the stored issuer. Its tokens already name its endpoint. */
export const firstIssuer = (cluster: ClusterRow, settings: ConfigSettings): string =>
  cluster.gatewayPortOnDemand === true
    ? inClusterIssuer(cluster.id)
    : endpointUrl(cluster, settings.gatewayPort);

export const membersOf = ({ machines, sets }: ClusterRows): ClusterMember[] =>
  sets.flatMap(({ id, role }) =>
    machines.filter(({ setId }) => setId === id).map(({ linked }) => ({ role, ...(linked && { linked }) })),
  );

/** A managed control-plane machine starts from its own API server. Discovery gives KubePrism the other members. */
const LOCAL_API_SERVER = 'https://127.0.0.1:6443';

function kubePrismEndpointOf(cluster: ClusterRow, machine: ClusterMember): string | undefined {
  if (usesGatewayPort(cluster, machine)) {
    return cluster.gatewayPort === undefined ? undefined : endpointUrl(cluster, cluster.gatewayPort);
  }
  return cluster.managed && machine.role === 'control-plane' ? LOCAL_API_SERVER : TUNNEL_ENDPOINT;
}

const discoveryUrlOf = ({ embeddedDiscovery }: ClusterRow, settings: ConfigSettings): string =>
  (embeddedDiscovery ? settings.embeddedDiscoveryUrl : undefined) ?? settings.discoveryUrl;

export const machineConfigInput = (
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
): SecretlessInput => chooseConfigInput(rows, set, machine, settings).input;

interface ChosenInput extends Partial<Pick<MachineView, 'newPatches'>> {
  readonly input: SecretlessInput;
}

/**
 * Collects a machine's config inputs. A reverted set uses its last good patches, except on machines that have worked
 * with the template's.
 */
export function chooseConfigInput(
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
): ChosenInput {
  const input = inputFrom(rows, set, machine, settings);
  if (sparesNewMachines(rows, set.id)) {
    const good = goodInput(rows, set, machine, settings);
    return { input: isStarting(rows, machine, machine.configHash === inputHash(good)) ? good : input };
  }
  if (revertOf(rows, set.id) === undefined) {
    return hasNewPatches(rows, set) ? chooseForNewPatches(rows, set, machine, settings, input) : { input };
  }
  const usesTemplate = hasWorkedWithConfig(machine) && machine.configHash === inputHash(input);
  return { input: usesTemplate ? input : goodInput(rows, set, machine, settings) };
}

/** A first config cannot be rolled back, so a successor starts with the last good patches unless a member has verified the new ones. */
function chooseForNewPatches(
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
  input: SecretlessInput,
): ChosenInput {
  const olds = predecessorsOf(rows, set);
  const hasVerified = (other: MachineRow): boolean =>
    hasWorkedWithConfig(other) &&
    other.configChange === undefined &&
    other.configHash === inputHash(inputFrom(rows, set, other, settings));
  const members = rows.machines.filter((other) => other.setId === set.id && other !== machine);
  if (olds.includes(machine) || (olds.length > 0 ? olds : members).some(hasVerified)) {
    return { input, newPatches: 'due' };
  }
  const good = goodInput(rows, set, machine, settings);
  if (olds.length === 0) {
    const isDeferred =
      isStarting(rows, machine, machine.configHash !== inputHash(input)) &&
      maySkipNewPatches(rows, machine, input);
    return isDeferred ? { input: good, newPatches: 'deferred' } : { input, newPatches: 'due' };
  }
  // Its serving chain arrives as a second config.
  const { chainNames: _chainNames, ...history } = machine.history;
  const goodHashes = [good, goodInput(rows, set, { ...machine, history }, settings)].map(inputHash);
  const { configHash = machine.configChange?.hash, configAppliedAt } = machine;
  const hasGoodPatches = configAppliedAt === undefined || goodHashes.includes(configHash ?? '');
  return hasGoodPatches && !needsNewPatches(rows, machine)
    ? { input: good, newPatches: 'deferred' }
    : { input, newPatches: 'needed' };
}

/**
 * A machine that joins or restores a control plane leaves the new patches to the rollout, unless it does not start without
 * them: they may be the tenant's cure.
 */
function maySkipNewPatches(rows: ClusterRows, machine: MachineRow, input: SecretlessInput): boolean {
  const { cluster, machines } = rows;
  const hasPeer = machines.some(
    ({ id, setId, history }) => id !== machine.id && setId === machine.setId && history.healthyAt,
  );
  const startsWithout = !needsNewPatches(rows, machine) && !hasOutage(machine, 'pods');
  return (
    (input.talosVersion !== cluster.spec.talosVersion && failedRelease(cluster) !== undefined) ||
    ((hasPeer || cluster.restore !== undefined) && startsWithout)
  );
}

/** Whether the machine gets its first config, or does not serve with that one yet. No rollback protects it until then. */
function isStarting({ cluster }: ClusterRows, machine: MachineRow, lacksNewPatches: boolean): boolean {
  const { facts, configAppliedAt, history } = machine;
  const hasServed = history.healthyAt !== undefined && cluster.restore === undefined;
  return facts?.contact === 'maintenance' || configAppliedAt === undefined || (!hasServed && lacksNewPatches);
}

/** Collects a machine's config inputs with the last good patches, features and config fixes instead of the template's. */
export const goodInput = (
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
): SecretlessInput => {
  const cluster = { ...withGoodFeatures(rows.cluster), configRevision: rows.cluster.goodConfigRevision };
  return inputFrom({ ...rows, cluster, patches: goodPatchesOf(rows) }, set, machine, settings);
};

function inputFrom(
  ofCluster: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
): SecretlessInput {
  const rows = rowsForMachine(ofCluster, set, machine);
  const { cluster } = rows;
  const own = cluster.spec.machines.find((m) => m.machineId === machine.id);
  const { kubernetesVersion } = cluster.spec;
  const talosVersion = talosVersionFor(cluster, set.role, machine);
  const endpoint = endpointUrl(cluster, settings.gatewayPort);
  const kubePrismEndpoint = kubePrismEndpointOf(cluster, { ...machine, role: set.role });
  const patches = patchesFor(rows, set, machine, settings);
  const isHidden = set.role === 'control-plane' && cluster.hiddenNodes;
  return {
    clusterName: cluster.talosName ?? cluster.name,
    role: set.role,
    hostname: machine.hostname,
    endpoint,
    ...(kubePrismEndpoint !== undefined && { kubePrismEndpoint }),
    ...(cluster.issuer !== undefined && cluster.issuer !== endpoint && { issuer: cluster.issuer }),
    ...(set.role === 'control-plane' &&
      cluster.spec.features.workloadIdentity && {
        publicIssuer: clusterUrls(settings.publicUrl, cluster.id).issuer,
      }),
    talosVersion,
    contractVersion: cluster.createdWithTalos,
    ...configVersions(kubernetesOf(rows, set.role, machine).versions, kubernetesVersion),
    // The install disk is chosen when the config is sent, so the config hash uses the default disk as a placeholder.
    installDisk: own?.installDisk ?? DEFAULT_INSTALL_DISK,
    ...(own?.installDiskSelector !== undefined && { installDiskSelector: own.installDiskSelector }),
    schematicId: schematicIdFor(rows, settings.imageFactory, machine),
    ...(settings.imageFactory !== undefined && { imageFactory: settings.imageFactory }),
    certSANs: [cluster.endpointHost],
    discoveryEndpoint: discoveryUrlOf(cluster, settings),
    skipNodeRegistration: isHidden,
    ...(isHidden &&
      patches.some(({ content }) => mayRequestServingCertificate(content)) && {
        keepsOwnKubeletCertificate: true,
      }),
    ...(set.role === 'control-plane' &&
      hasFix('bypassesDownPeers', cluster) && {
        allowDownPeerBypass: true,
      }),
    ...(renamesNodeMask(set, cluster.spec.talosVersion, patches) && { renamesNodeMask: true }),
    patches,
    ...secretsInput(rows, set, machine, talosVersion),
  };
}

function secretsInput(
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  talosVersion: string,
): Pick<SecretlessInput, 'secretsRevision' | 'keepsRetiring' | 'acceptsBothKeys'> {
  const { secretsRevision } = rows.cluster;
  const keepsRetiring = retiringSecretsOf(rows, set.role, machine);
  return {
    ...(secretsRevision > 0 && { secretsRevision }),
    ...(keepsRetiring.length > 0 && { keepsRetiring }),
    ...(set.role === 'control-plane' &&
      acceptsBothKeys(rows, machine, talosVersion) && { acceptsBothKeys: true }),
  };
}

const renamesNodeMask = (set: MachineSetView, talosVersion: string, patches: WeightedPatch[]): boolean =>
  set.role === 'control-plane' &&
  talosHas('setsNodeMaskFlags', talosVersion) &&
  patches.some(({ content }) => maySetNodeMask(content));

export const hasFix = (fix: StagedFix, cluster: ClusterRow): boolean =>
  hasStagedFix(
    fix,
    { ...cluster, konnectivity: usesKonnectivity(cluster) },
    cluster.platformConfig?.revision,
  );

function earlierServerOf(cluster: ClusterRow): EarlierServer | undefined {
  if (!hasFix('reviewsAgentsLocally', cluster)) {
    return 'apiServerReview';
  }
  if (!hasFix('updatesHaproxy', cluster)) {
    return 'earlierLocalReview';
  }
  if (!hasFix('limitsKonnectivity', cluster)) {
    return 'unlimited';
  }
  return hasFix('patchesKonnectivity', cluster) ? undefined : 'firstLimited';
}

function earlierAutoscalersOf(cluster: ClusterRow): readonly string[] | undefined {
  if (!hasFix('updatesAutoscaler', cluster)) {
    return EARLIER_RELEASES.upToRevision2;
  }
  return hasFix('patchesAutoscaler', cluster) ? undefined : EARLIER_RELEASES.upToRevision5;
}

function patchesFor(
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
): WeightedPatch[] {
  const { linkUrl, publicUrl } = settings;
  const { cluster } = rows;
  const stored = rows.patches
    .filter(
      (p) =>
        (p.machineSetId === undefined || p.machineSetId === set.id) &&
        (p.machineId === undefined || p.machineId === machine.id),
    )
    .map(({ name, weight, origin, content }) => ({ name, weight, origin, content }));
  const platform = platformPatches({
    ...cluster,
    role: set.role,
    contractVersion: cluster.createdWithTalos,
    linkUrl: machine.linked ? linkUrl : undefined,
    rootCert: settings.rootCert,
    operatorPatch: cluster.platformConfig?.operatorPatch,
    images: cluster.platformConfig?.images,
    earlierServer: earlierServerOf(cluster),
    memoryBytes: machine.memoryBytes,
    ...(cluster.spec.features.auditLog && { urls: clusterUrls(publicUrl, cluster.id) }),
    ...(set.role === 'control-plane' &&
      hasAutoscaledPool(cluster.spec) && { autoscaler: placementOf(rows, machine, settings) }),
    ...(set.role === 'control-plane' && { servingChain: servingChainOf(rows, machine) }),
    reviewsBothKeys: hasBoth(rows, 'signingKey'),
  });
  return [...stored, ...platform].sort(inPatchOrder);
}

const placementOf = (
  rows: ClusterRows,
  machine: MachineRow,
  settings: ConfigSettings,
): AutoscalerPlacement => ({
  address: settings.providerAddress,
  kubernetesVersion:
    kubernetesOf(rows, 'control-plane', machine).versions.apiServer ?? rows.cluster.spec.kubernetesVersion,
  hiddenNodes: rows.cluster.hiddenNodes,
  earlierReleases: earlierAutoscalersOf(rows.cluster),
  secretsRevision: rows.cluster.secretsRevision,
  providerCaRevision: rows.cluster.providerCaRevision,
  abandonments: rows.cluster.abandoned?.times,
});

/** Whether a control-plane machine would have this config if the autoscaler had not been turned on or off. */
export function onlyTogglesAutoscaler(
  rows: ClusterRows,
  machine: MachineRow,
  settings: ConfigSettings,
  input: SecretlessInput,
): boolean {
  const patches = hasAutoscaledPool(rows.cluster.spec)
    ? input.patches.filter((patch) => !isAutoscalerPatch(patch))
    : [...input.patches, autoscalerPatch(placementOf(rows, machine, settings))].sort(inPatchOrder);
  return machine.configHash === inputHash({ ...input, patches });
}

/** Whether a new or wiped machine lacks only the flag for its serving chain, without which it refuses some pods. */
export function onlyLacksChain(
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
): boolean {
  const { chainNames, ...history } = machine.history;
  return (
    chainNames !== undefined &&
    machine.configHash === inputHash(machineConfigInput(rows, set, { ...machine, history }, settings))
  );
}

/**
 * Hashes a machine config's inputs, with secrets represented by their revision. Patch names and field order are
 * ignored, because a changed hash triggers a rollout.
 */
export function inputHash({ patches, ...input }: SecretlessInput): string {
  const hashWith = (texts: readonly string[]): string =>
    sha256(JSON.stringify(sortKeys({ ...input, patches: texts })));
  const contents = patches.map(({ content }) => content);
  if (contents.every(({ length }) => length < LARGE_PATCH)) {
    return hashWith(contents);
  }
  // Patch digests are cached, or every reconcile would hash a shared patch of megabytes once per machine.
  const key = hashWith(contents.map(digestOf));
  const hash = largeHashes.get(key) ?? hashWith(contents);
  largeHashes.set(key, hash);
  return hash;
}

const LARGE_PATCH = 32 * 1024;
const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const digestOf = memoizeText(16 * 1024 * 1024, sha256);
const largeHashes = new LRUCache<string, string>({ max: 20_000 });
