/** After a platform restore, compares a cluster's live configs and manifests with the restored records. */
import { ISSUER_MANIFEST } from '../../../domain/machine-config/in-cluster-issuer';
import { ACCESS_MANIFEST } from '../../../domain/access/access-manifest';
import { MEMBERS_MANIFEST } from '../../../domain/konnectivity/agent-manifests';
import { ENDPOINTS_MANIFEST } from '../../../domain/konnectivity/service-endpoints';
import { changedFields } from '../../../domain/machine-config/changed-fields';
import { parseConfigDocuments } from '../../../domain/machine-config/config-document';
import { installerIn } from '../../../domain/machine-config/render/render-machine-config';
import { DomainError } from '../../../domain/shared/errors';
import { firstFew } from '../../../domain/shared/first-few';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { inputHash, machineConfigInput } from '../config/machine-config-inputs';
import { renderForMachine } from '../config/render-for-machine';
import { readWithPauses } from '../manifests/execute-manifest';
import { hashOf, manifestsOf, viewManifests, yamlVersionOf } from '../manifests/manifest-records';
import { findSet, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';
import { AUTOSCALER_DOCUMENT } from '../../../domain/autoscaling/autoscaler-patch';
import type { ManifestSpec } from '../../../domain/manifest/manifest-spec';

/**
 * The config lacks only the platform's waiting work: its config, or the installer tag of its upgrade. That is no
 * difference, but it must still be sent.
 */
const WAITS = 'waits';

/** The content of these manifests follows the cluster itself, so it is no evidence of lost records. */
const FOLLOW_THE_CLUSTER: readonly string[] = [
  ACCESS_MANIFEST,
  ISSUER_MANIFEST,
  MEMBERS_MANIFEST,
  ENDPOINTS_MANIFEST,
];

/** Adds the differences to the rows. A config that matches is recorded as applied, so that a release does not send it. */
export async function withDrift(tools: StepTools, rows: ClusterRows, lease: Lease): Promise<ClusterRows> {
  const { cluster } = rows;
  if (cluster.recovery === undefined || cluster.deleteRequestedAt !== undefined || !cluster.hasSecrets) {
    return rows;
  }
  const drift: string[] = [];
  const compare = (what: string, read: Promise<readonly string[] | typeof WAITS>): Promise<boolean> =>
    read.then(
      (changed) => {
        if (changed === WAITS) {
          return false;
        }
        drift.push(...(changed.length > 0 ? [`${what} would change: ${firstFew(changed)}`] : []));
        return changed.length === 0;
      },
      (error: unknown) => {
        if (!(error instanceof DomainError)) {
          throw error;
        }
        drift.push(`${what} could not be compared (${error.code})`);
        return false;
      },
    );
  const machines = await Promise.all(
    rows.machines.map(async (machine) => {
      const hash = inputHash(machineConfigInput(rows, findSet(rows, machine.setId), machine, tools.settings));
      const isDue = !machine.gone && machine.facts?.contact === 'configured' && machine.configHash !== hash;
      if (
        !isDue ||
        !(await compare(`the config of ${machine.hostname}`, configChanges(tools, rows, machine)))
      ) {
        return machine;
      }
      await tools.store.changeMachine(lease, machine.id, { configHash: hash });
      return { ...machine, configHash: hash };
    }),
  );
  for (const manifest of comparedManifests(rows, tools)) {
    await compare(`manifest ${manifest.name}`, objectChanges(tools, rows, manifest));
  }
  return {
    ...rows,
    machines,
    cluster: { ...cluster, recovery: { ...cluster.recovery, drift: drift.sort() } },
  };
}

/** Agents whose planned restart still waits are expected to differ. */
function comparedManifests(rows: ClusterRows, { settings }: StepTools): ManifestSpec[] {
  const manifests = manifestsOf(rows, settings);
  const waiting = viewManifests(manifests, rows.cluster.manifests).filter((view) => view.restartsAgents);
  const skipped = [...FOLLOW_THE_CLUSTER, ...waiting.map(({ name }) => name)];
  return manifests.filter(({ mode, name }) => mode === 'full' && !skipped.includes(name));
}

async function configChanges(
  tools: StepTools,
  rows: ClusterRows,
  machine: MachineRow,
): Promise<string[] | typeof WAITS> {
  const changed = await liveChanges(tools, rows, machine);
  if (changed === WAITS || changed.length === 0) {
    return changed;
  }
  const recorded = await withRecordedPlatformConfig(tools, rows, machine);
  if (recorded === undefined) {
    return changed;
  }
  const others = await liveChanges(tools, recorded, machine);
  return others === WAITS || others.length === 0 ? WAITS : changed;
}

/** The rows with the platform config that the machine last got, if the records show that it lacks nothing else. */
async function withRecordedPlatformConfig(
  { platformConfigs, settings }: StepTools,
  rows: ClusterRows,
  machine: MachineRow,
): Promise<ClusterRows | undefined> {
  const set = findSet(rows, machine.setId);
  if (!rows.cluster.managed || set.role !== 'control-plane') {
    return undefined;
  }
  const candidates = (await platformConfigs.readAll()).map((platformConfig) => ({
    ...rows,
    cluster: { ...rows.cluster, platformConfig },
  }));
  return candidates.find(
    (candidate) => inputHash(machineConfigInput(candidate, set, machine, settings)) === machine.configHash,
  );
}

async function liveChanges(
  tools: StepTools,
  rows: ClusterRows,
  machine: MachineRow,
): Promise<string[] | typeof WAITS> {
  const { target, text } = await renderForMachine(tools, rows, machine, 'live');
  const live = await tools.talos.readConfig(target);
  if (live === text) {
    return [];
  }
  const before = parseConfigDocuments(live);
  const after = parseConfigDocuments(text);
  const hasBoth = [before, after].every((config) => changedFields([], config).includes(AUTOSCALER_DOCUMENT));
  const changed = changedFields(before, after).filter((field) => !hasBoth || field !== AUTOSCALER_DOCUMENT);
  const isPlatforms = rows.cluster.maintenance?.platformVersions?.includes('talosVersion') === true;
  const isOnlyTag =
    changed.join() === 'machine.install.image' &&
    withoutTag(installerIn(before)) === withoutTag(installerIn(after));
  return isPlatforms && isOnlyTag ? WAITS : changed;
}

const withoutTag = (image = ''): string => image.replace(/:[^:/]*$/, '');

async function objectChanges(
  tools: StepTools,
  rows: ClusterRows,
  { name, content }: ManifestSpec,
): Promise<string[]> {
  const via = rows.machines.find((m) => !m.gone && m.facts?.kubernetesReady === true);
  if (via === undefined) {
    throw new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', 'no API server is ready');
  }
  const { objects } = await readWithPauses(
    content,
    yamlVersionOf(rows.cluster.manifests[name], hashOf(content)),
  );
  const changed = await tools.kubernetes.diff(await targetOf(tools, rows, via), objects);
  return changed.map((object) => `${object.kind} ${object.name}`);
}
