/** Compares the template's manifests with what was applied. */
import { createHash } from 'node:crypto';
import { accessManifest } from '../../../domain/access/access-manifest';
import { isInClusterIssuer, issuerManifest } from '../../../domain/machine-config/in-cluster-issuer';
import { dnsDomainOf } from '../../../domain/network/dns-domain';
import type { YamlVersion } from '../../../domain/manifest/manifest-json';
import type { ManifestView } from '../../../domain/planner/model/cluster-snapshot';
import type { ClusterRow, ClusterRows } from '../cluster-rows';
import { writesOwnEndpoints } from '../config/conversion-inputs';
import { ENDPOINTS_MANIFEST } from '../../../domain/konnectivity/service-endpoints';
import { withFeaturesInForce } from '../config/reverted-patches';
import {
  usesKonnectivity,
  EARLIER_IMAGES,
  withImages,
  KONNECTIVITY_IMAGES,
  FIRST_HAPROXY_TAG,
  type KonnectivityImages,
} from '../../../domain/konnectivity/konnectivity';
import { hasFix, type ConfigSettings } from '../config/machine-config-inputs';
import { isIPv4 } from 'node:net';
import {
  AGENTS_MANIFEST,
  konnectivityManifests,
  MEMBERS_MANIFEST,
  membersManifest,
} from '../../../domain/konnectivity/agent-manifests';
import type { GatewayRoutes } from '../../../domain/konnectivity/node-proxy';
import { listTenantPatches } from '../../../domain/clusters/list-tenant-patches';
import { hasAutoscaledPool } from '../../../domain/clusters/autoscale-range';
import { autoscalerManifest } from '../../../domain/autoscaling/autoscaler-manifest';
import {
  METRICS_SERVER_MANIFEST,
  reachesServices,
} from '../../../domain/metrics-server/metrics-server-manifest';
import { withImageOverrides, withoutImages } from '../../../domain/platform-config/platform-images';
import type { ManifestRecord } from '../../../domain/planner/model/stored/manifests';
import type { ManifestSpec } from '../../../domain/manifest/manifest-spec';

export const hashOf = (content: string): string => createHash('sha256').update(content).digest('hex');

/** Unchanged manifests keep the YAML version they were applied with, so that an unquoted `yes` keeps its type. */
export const yamlVersionOf = (record: ManifestRecord | undefined, hash: string): YamlVersion =>
  (record?.hash ?? record?.revertedHash) === hash ? (record?.yaml ?? '1.2') : '1.1';

const ACCESS = accessManifest();

export function manifestsOf(rows: ClusterRows, settings: ConfigSettings): readonly ManifestSpec[] {
  const cluster = withFeaturesInForce(rows);
  const { spec, hiddenNodes, issuer = '' } = cluster;
  const platform = [
    ACCESS,
    ...(isInClusterIssuer(issuer) ? [issuerManifest(issuer, dnsDomainOf(spec))] : []),
    ...(usesKonnectivity(cluster) ? konnectivityOf({ ...rows, cluster }, settings) : []),
    ...(hasAutoscaledPool(spec)
      ? [
          autoscalerManifest(
            cluster.runningVersions?.kubernetes.at(-1) ?? spec.kubernetesVersion,
            hiddenNodes,
          ),
        ]
      : []),
    ...(runsMetricsServer(cluster, rows) ? [METRICS_SERVER_MANIFEST] : []),
  ].map((manifest) => withImageOverrides(manifest, cluster.platformConfig?.images));
  return [...platform, ...spec.manifests.filter(({ name }) => !platform.some((one) => one.name === name))];
}

/**
 * Whether the cluster has agents that were started without a list of members. The planner decides when that list is
 * first applied, and only then do the agents get the pods that use it.
 */
const hasIndirectAgents = (records: ClusterRow['manifests']): boolean =>
  Object.hasOwn(records, AGENTS_MANIFEST) && !Object.hasOwn(records, MEMBERS_MANIFEST);

function konnectivityOf(rows: ClusterRows, settings: ConfigSettings): ManifestSpec[] {
  const { cluster } = rows;
  const isWanted = hasFix('agentsDialMembers', cluster);
  const dialsMembers = isWanted && !hasIndirectAgents(cluster.manifests);
  const agents = konnectivityManifests(gatewayRoutesOf(cluster, settings), cluster.hiddenNodes, dialsMembers);
  // Agents that still await their direct routes get both changes in one restart.
  const images = dialsMembers ? agentImagesOf(cluster) : EARLIER_IMAGES.upToRevision3;
  return [
    ...(isWanted ? [membersManifest(memberAddresses(rows))] : []),
    ...agents
      .filter(({ name }) => name !== ENDPOINTS_MANIFEST || !writesOwnEndpoints(rows))
      .map((manifest) => withImages(manifest, images)),
  ];
}

function agentImagesOf(cluster: ClusterRow): KonnectivityImages {
  if (!hasFix('updatesHaproxy', cluster)) {
    return EARLIER_IMAGES.upToRevision3;
  }
  if (!hasFix('limitsKonnectivity', cluster)) {
    return EARLIER_IMAGES.revision4;
  }
  return hasFix('patchesKonnectivity', cluster) ? KONNECTIVITY_IMAGES : EARLIER_IMAGES.revision5;
}

/**
 * Whether the agents would restart only to get other images. A rollback is not planned, and neither is a change of
 * their routes, without which they may be cut off.
 */
function isPlannedRestart(record: ManifestRecord | undefined, content: string, hash: string): boolean {
  const applied = record?.hash ?? record?.revertedHash;
  if (applied === undefined || applied === hash || record?.formerHash === hash) {
    return false;
  }
  // A record of release 0.6 cannot say what has changed. It is not HAProxy if the manifest still has that release's.
  return record?.imagelessHash === undefined
    ? !content.includes(`:${FIRST_HAPROXY_TAG}`)
    : record.imagelessHash === hashOf(withoutImages(content));
}

/** What the record of a manifest that was just applied needs to tell the agents' next planned restart from others. */
export function restartHashes(
  { name, content }: ManifestSpec,
  before: ManifestRecord | undefined,
): Pick<ManifestRecord, 'imagelessHash' | 'formerHash'> {
  if (name !== AGENTS_MANIFEST) {
    return {};
  }
  const hash = hashOf(content);
  const applied = before?.hash ?? before?.revertedHash;
  const kept = applied === hash ? before?.formerHash : undefined;
  const formerHash = isPlannedRestart(before, content, hash) ? applied : kept;
  return { imagelessHash: hashOf(withoutImages(content)), ...(formerHash !== undefined && { formerHash }) };
}

/**
 * One address for each member, because KubeSpan routes them all alike. A kubelet delivers the list about a minute late,
 * so a machine is listed before it is installed. Like the gateway's routes, the list keeps it until it is given up.
 */
function memberAddresses({ sets, machines, requests }: ClusterRows): string[] {
  const setId = sets.find(({ role }) => role === 'control-plane')?.id;
  const givenUp = new Set(requests.flatMap(({ id, gateOpenedAt }) => (gateOpenedAt === undefined ? [] : id)));
  return machines
    .filter((machine) => machine.setId === setId && !machine.gone && !givenUp.has(machine.requestId ?? ''))
    .flatMap(({ history: { addresses = [] } }) => addresses.find(isIPv4) ?? addresses.slice(0, 1));
}

/** While a registered API has no server, Kubernetes deletes no namespace. So it is registered only where it can be served. */
const runsMetricsServer = (cluster: ClusterRow, { sets }: ClusterRows): boolean =>
  cluster.spec.features.metricsServer === true &&
  reachesServices({ konnectivity: usesKonnectivity(cluster), hiddenNodes: cluster.hiddenNodes }) &&
  sets.some(({ role, replicas }) => role === 'worker' && replicas > 0);

/** A port that comes on demand must not restart the agents, so it appears only where a patch may turn KubePrism off. */
function gatewayRoutesOf(cluster: ClusterRow, settings: ConfigSettings): GatewayRoutes {
  const { spec, endpointHost, gatewayPort } = cluster;
  const own = `${endpointHost}:${gatewayPort ?? settings.gatewayPort}`;
  if (cluster.gatewayPortOnDemand !== true) {
    return { agents: own, pods: own };
  }
  const mayLackKubePrism =
    gatewayPort !== undefined && listTenantPatches(spec).some(({ content }) => /kubePrism/i.test(content));
  return {
    agents: settings.gatewayAddress,
    serverName: endpointHost,
    ...(mayLackKubePrism && { pods: own }),
  };
}

/** A `one-time` manifest is never applied again, even if it or its objects change. */
const isApplied = (record: ManifestRecord | undefined, mode: ManifestSpec['mode'], hash: string): boolean =>
  record?.hash !== undefined &&
  (mode === 'one-time' || (record.hash === hash && record.mode === mode && record.failure === undefined));

export function viewManifests(
  manifests: readonly ManifestSpec[],
  records: ClusterRow['manifests'],
): ManifestView[] {
  const wanted = manifests.map(({ name, mode, content }): ManifestView => {
    const record = Object.hasOwn(records, name) ? records[name] : undefined;
    const hash = hashOf(content);
    const restartsAgents =
      (name === MEMBERS_MANIFEST && hasIndirectAgents(records)) ||
      (name === AGENTS_MANIFEST && isPlannedRestart(record, content, hash));
    return {
      name,
      mode,
      need: isApplied(record, mode, hash) ? 'nothing' : 'application',
      ...(restartsAgents && { restartsAgents }),
      ...(record?.appliedAt && { appliedAt: record.appliedAt }),
      // A changed manifest is applied at once, even if its earlier content failed.
      ...(record?.failure?.hash === hash && { failure: record.failure }),
    };
  });
  const names = new Set(manifests.map(({ name }) => name));
  const left = Object.entries(records).filter(([name]) => !names.has(name));
  return [
    ...wanted,
    ...left.map(([name, { mode, failure }]): ManifestView => ({
      name,
      mode,
      need: 'removal',
      ...(failure?.hash === '' && { failure }),
    })),
  ];
}
