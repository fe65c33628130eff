/**
 * Reads from a machine what its installer must keep. The platform and the Secure Boot mode are read whenever an
 * installer is named, and are no part of the config hash, so they never trigger a rollout or an upgrade.
 */
import type { InstallerVariant } from '../../../domain/machine-config/render/installer-image';
import { PLAIN_SCHEMATIC } from '../../../domain/schematic/schematic';
import { DomainError } from '../../../domain/shared/errors';
import { hideIpAddresses } from '../../../domain/shared/hide-ip-addresses';
import type { ConfigMode, TalosMachines, TalosTarget } from '../../ports/talos-machines';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { oneLine } from '../step-events';
import { targetOf } from '../step-target';
import type { StepTools } from '../step-tools';
import { schematicIdFor } from './wanted-image';

/**
 * @throws DomainError `stale` if the plan was made without knowing the machine's overlay, or before its first
 * installation without knowing its schematic, whose extensions it would then lose.
 */
export async function readInstallerVariant(
  talos: TalosMachines,
  target: TalosTarget,
  { hostname, history }: MachineRow,
  mode: ConfigMode,
): Promise<InstallerVariant> {
  const { platform, secureBoot, overlay, schematicId } = await talos.readRunningImage(target, mode);
  const isUnknown = mode === 'maintenance' && schematicId !== '' && schematicId !== history.schematicId;
  if (isUnknown || (overlay !== undefined && history.overlay === undefined)) {
    throw new DomainError('stale', 'IMAGE_NOT_PROBED', `the image of ${hostname} has not been probed yet`);
  }
  return { platform, secureBoot };
}

/**
 * Registers the schematic that a machine came with, because a private Image Factory serves only those that it has
 * stored. A failure blocks nothing: the factory may have the schematic already.
 */
export async function registerOwnSchematic(
  tools: StepTools,
  rows: ClusterRows,
  machine: MachineRow,
  mode: ConfigMode,
  lease: Lease,
): Promise<void> {
  const { talos, schematics, store, settings } = tools;
  const id = schematicIdFor(rows, settings.imageFactory, machine);
  if (settings.imageFactory === undefined || id === PLAIN_SCHEMATIC || id !== machine.history.schematicId) {
    return;
  }
  const { schematicText } = await talos.readRunningImage(await targetOf(tools, rows, machine), mode);
  if (schematicText === undefined) {
    return;
  }
  try {
    await schematics.register(schematicText);
  } catch (error) {
    if (!(error instanceof DomainError)) {
      throw error;
    }
    const message = `${machine.hostname}: its schematic was not registered, so its installer may be missing: ${hideIpAddresses(oneLine(error.message))}`;
    await store.recordEvent(lease, { type: 'Warning', reason: 'SchematicNotRegistered', message });
  }
}
