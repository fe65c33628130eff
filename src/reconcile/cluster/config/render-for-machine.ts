/** Renders the config to send to a machine, from stored inputs and facts read from the machine. */
import { withAuditToken } from '../../../domain/platform-config/audit-patch';
import { auditTokenOf } from './audit-token';
import { chooseInstallDisk } from '../../../domain/storage/choose-install-disk';
import { linkKernelArgs } from '../../../domain/link/join-configuration';
import { parseConfigDocuments, valueAt } from '../../../domain/machine-config/config-document';
import {
  installDiskPatch,
  patchedInstallDisk,
  renderMachineConfig,
  WITHOUT_DISK_SELECTOR,
} from '../../../domain/machine-config/render/render-machine-config';
import { validateMachineConfig } from '../../../domain/machine-config/validate/validate-machine-config';
import { taintOf } from '../../../domain/kubernetes/labels-and-taints';
import type { MachineConfigInput, WeightedPatch } from '../../../domain/machine-config/machine-config-input';
import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import {
  findIssuedCertificate,
  needsIssuedCertificate,
  withChainCertificates,
} from '../../../domain/konnectivity/serving-chain';
import { withVerifyingKeys } from '../../../domain/konnectivity/server-patch';
import { keepRetiring } from '../../../domain/machine-config/secrets/rotate-cas';
import { findAddressClash, staticAddresses } from '../../../domain/network/address-clash';
import type { Tuning } from '../../../domain/machine-config/component-tuning';
import type { ClusterSecrets } from '../../ports/cluster-secrets';
import type { ConfigMode, ConfiguredTarget, TalosMachines } from '../../ports/talos-machines';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { inputHash, machineConfigInput, type ConfigSettings } from './machine-config-inputs';
import { readInstallerVariant } from '../provision/prepare-installer';
import { findSet, targetOf } from '../step-target';
import { reportedHostname } from '../../../domain/machines/reported-names';
import { withAutoscalerCredentials } from '../../../domain/autoscaling/autoscaler-patch';
import type { AutoscalerCertificates } from '../../ports/autoscaler-certificates';
import type { AppliedConfig } from '../cluster-state.repository';

export interface RenderedConfig {
  readonly target: ConfiguredTarget;
  readonly hash: string;
  readonly talosVersion: string;
  readonly text: string;
  /** The disk that Talos is installed to, as messages show it. */
  readonly installDisk: string;
  readonly faults: readonly string[];
  /** The discovery ID that a rotation replaces, if this config no longer has it. */
  readonly leavesDiscoveryId?: string | undefined;
}

export const appliedAt = ({ hash, talosVersion }: RenderedConfig, at: Date): AppliedConfig => ({
  configHash: hash,
  configTalos: talosVersion,
  configAppliedAt: at,
});

interface Tools {
  readonly secrets: ClusterSecrets;
  readonly autoscalerCertificates: AutoscalerCertificates;
  readonly talos: TalosMachines;
  readonly settings: ConfigSettings;
}

export async function renderForMachine(
  tools: Tools,
  rows: ClusterRows,
  machine: MachineRow,
  mode: ConfigMode,
): Promise<RenderedConfig> {
  const target = await targetOf(tools, rows, machine);
  const set = findSet(rows, machine.setId);
  const input = machineConfigInput(rows, set, machine, tools.settings);
  const own = rows.cluster.spec.machines.find((m) => m.machineId === machine.id);
  const keepsHostname = mode !== 'maintenance' && reportedHostname(machine) === machine.hostname;
  const { linkUrl, rootCert } = tools.settings;
  const complete = {
    ...input,
    ...(await readInstallerVariant(tools.talos, target, machine, mode)),
    ...(machine.linked && linkUrl !== undefined && { linkArgs: linkKernelArgs(linkUrl, rootCert) }),
    ...unhashedInput(rows, set, machine),
    keepsHostname,
    tuning: await readTuning(tools.talos, target, rows, machine, mode),
    secrets: keepRetiring(target.secrets, input.keepsRetiring),
  };
  const patched = patchedInstallDisk(complete);
  const disk = await chooseInstallDisk(await tools.talos.listDisks(target, mode), {
    ...(patched !== undefined && { installDisk: patched }),
    ...own,
    hasDataDisk: machine.hasDataDisk,
  });
  const credentialed = await withAutoscalerCredentials(
    await withChain(tools, target, machine, withVerifyingKeys(input.patches, target.secrets.verifyingKeys)),
    () => tools.autoscalerCertificates.issue(rows.cluster.id, target.secrets, rows.cluster.abandoned?.times),
  );
  // The install disk in a template's Machine document overrides one set by a patch.
  const patches = [
    ...withAuditToken(credentialed, () => auditTokenOf(target.secrets)),
    ...(patched === undefined ? [] : [installDiskPatch(disk.path)]),
  ];
  const text = renderSparingDataDisk({ ...complete, patches, installDisk: disk.path }, machine);
  const faults = [
    ...validateMachineConfig(text, input.talosVersion).map((f) => `${f.path}: ${f.reason}`),
    ...(input.role === 'worker' ? patchedAddressFaults(text, machine, rows, tools.settings) : []),
  ];
  const leavesDiscoveryId = input.keepsRetiring?.includes('cluster')
    ? undefined
    : target.secrets.retiring?.cluster?.id;
  const config = {
    target,
    hash: inputHash(input),
    talosVersion: input.talosVersion,
    text,
    faults,
    installDisk: disk.path,
    leavesDiscoveryId,
  };
  if (hasDiskSelector(text)) {
    return { ...config, installDisk: 'the disk that machine.install.diskSelector matches' };
  }
  // Install disk problems matter only in maintenance mode, because a running machine is already installed.
  return disk.fault !== undefined && mode === 'maintenance'
    ? { ...config, faults: [...faults, disk.fault] }
    : config;
}

/** A patch's disk selector could match the data disk. Such a machine has only one other disk, so it needs no selector. */
function renderSparingDataDisk(input: MachineConfigInput, { hasDataDisk }: MachineRow): string {
  const text = renderMachineConfig(input);
  return hasDataDisk && hasDiskSelector(text)
    ? renderMachineConfig({ ...input, patches: [...input.patches, WITHOUT_DISK_SELECTOR] })
    : text;
}

/** A machine keeps its certificate throughout a rotation, because each new one restarts its konnectivity server. */
async function withChain(
  { talos, secrets }: Tools,
  target: ConfiguredTarget,
  { history: { chainNames = [] } }: MachineRow,
  patches: readonly WeightedPatch[],
): Promise<readonly WeightedPatch[]> {
  const crossCertificates = (target.secrets.crossCertificates ?? []).join('');
  if (!needsIssuedCertificate(patches)) {
    return withChainCertificates(patches, crossCertificates);
  }
  const live = parseConfigDocuments(await talos.readConfig(target));
  const issued =
    findIssuedCertificate(live, crossCertificates, chainNames) ??
    (await secrets.issueServingCertificate(target.secrets, chainNames));
  return withChainCertificates(patches, crossCertificates, issued);
}

async function readTuning(
  talos: TalosMachines,
  target: ConfiguredTarget,
  { cluster: { managed } }: ClusterRows,
  { memoryBytes }: MachineRow,
  mode: ConfigMode,
): Promise<Tuning | undefined> {
  if (target.role !== 'control-plane') {
    return undefined;
  }
  const running = mode === 'live' ? parseConfigDocuments(await talos.readConfig(target)) : undefined;
  return { managed, memoryBytes, running };
}

/** These are no part of the config's hash, so a running machine gets them only with its next change. */
function unhashedInput(
  { cluster }: ClusterRows,
  set: MachineSetView,
  { facts }: MachineRow,
): Pick<MachineConfigInput, 'linkMtu' | 'registryMirrors' | 'registerWithTaints'> {
  const { nodeTaints = {} } = cluster.spec.workers.find(({ name }) => name === set.name) ?? {};
  return {
    ...(cluster.managed && { linkMtu: facts?.network?.mtu }),
    ...(set.supply?.offeredClass !== undefined && {
      registryMirrors: cluster.platformConfig?.images?.workerMirrors,
    }),
    registerWithTaints: Object.entries(nodeTaints).map(taintOf),
  };
}

/** Checks the addresses that patches add to a managed cluster's worker. One that it already has stops no change. */
function patchedAddressFaults(
  text: string,
  { facts }: MachineRow,
  { cluster, sets, machines }: ClusterRows,
  { platformNetworks: networks = [] }: ConfigSettings,
): string[] {
  if (!cluster.managed || !/addresses|cidr/.test(text)) {
    return [];
  }
  const current = facts?.contact === 'configured' ? (facts.network?.addresses ?? []) : [];
  const added = staticAddresses(parseConfigDocuments(text)).filter((address) => !current.includes(address));
  const setId = sets.find(({ role }) => role === 'control-plane')?.id;
  const controlPlane = machines.flatMap((m) =>
    m.setId === setId && !m.gone ? (m.facts?.network ?? []) : [],
  );
  const clash = findAddressClash(added, { controlPlane, networks });
  return clash === undefined ? [] : [clash];
}

/** Whether a patch sets Talos's own disk selector, which takes precedence over `install.disk`. */
const hasDiskSelector = (text: string): boolean =>
  text.includes('diskSelector') &&
  parseConfigDocuments(text).some((document) => Boolean(valueAt(document, 'machine.install.diskSelector')));
