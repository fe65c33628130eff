import { status } from '@grpc/grpc-js';
import { createPatch } from 'diff';
import { ConfigRefused } from '../../config/parse-config';
import { checkConfig, type Verdict } from '../../config/validate-config';
import {
  ApplyConfigurationRequest_Mode as Mode,
  type ApplyConfigurationRequest,
  type ApplyConfigurationResponse,
} from '../../../generated/proto/talos/machine/machine';
import { MIB } from '../../units';
import { reserveMemory } from '../backends/choose-backend';
import type { Machine } from '../machine-environment';
import { failedPrecondition, invalidArgument, TalosError, unimplemented } from '../api/talos-error';

const GRPC_LIMIT = 4 * MIB;

export async function applyConfiguration(
  machine: Machine,
  request: ApplyConfigurationRequest,
): Promise<ApplyConfigurationResponse> {
  if (machine.fault.kind === 'reject-config') {
    throw invalidArgument(
      'configuration validation failed: 1 error occurred:\n\t* rejected by an injected fault of the simulator\n',
    );
  }
  const judgement = validate(machine, request);
  requireIdle(machine);
  return machine.config === undefined
    ? inMaintenance(machine, request, judgement)
    : onNode(machine, request, judgement);
}

function requireIdle(machine: Machine): void {
  if (machine.leaving) {
    throw failedPrecondition('another apply configuration is already in progress');
  }
}

function validate(machine: Machine, { data }: ApplyConfigurationRequest): Verdict {
  // Up to Talos 1.12, the server of maintenance mode has gRPC's default limit.
  if (machine.config === undefined && machine.talosMinor <= 12 && data.length > GRPC_LIMIT) {
    const message = `grpc: received message larger than max (${data.length} vs. ${GRPC_LIMIT})`;
    throw new TalosError(status.RESOURCE_EXHAUSTED, message);
  }
  try {
    return checkConfig(data.toString('utf8'), machine.talosMinor);
  } catch (error) {
    if (error instanceof ConfigRefused) {
      throw invalidArgument(error.message);
    }
    throw error;
  }
}

async function inMaintenance(
  machine: Machine,
  { mode, dryRun }: ApplyConfigurationRequest,
  { config, warnings }: Verdict,
): Promise<ApplyConfigurationResponse> {
  const old = machine.talosMinor <= 12;
  if (old ? ![Mode.REBOOT, Mode.AUTO, Mode.TRY].includes(mode) : mode === Mode.TRY) {
    throw unimplemented(
      `apply configuration --mode='${Mode[mode].toLowerCase()}' is not supported in maintenance mode`,
    );
  }
  const answer = (modeDetails: string): ApplyConfigurationResponse => ({
    messages: [
      {
        metadata: undefined,
        warnings,
        mode: old ? Mode.REBOOT : Mode.NO_REBOOT,
        modeDetails: old && !dryRun ? '' : modeDetails,
      },
    ],
  });
  if (dryRun) {
    return answer('Dry run summary:\nThe node is in maintenance mode, nothing was applied.');
  }
  await reserveMemory(machine, config);
  requireIdle(machine);
  machine.install(config);
  return answer('Applied configuration without a reboot: the node installs itself now');
}

async function onNode(
  machine: Machine,
  { mode, dryRun }: ApplyConfigurationRequest,
  { config, warnings }: Verdict,
): Promise<ApplyConfigurationResponse> {
  if (mode === Mode.TRY) {
    throw unimplemented('the simulator has no try mode');
  }
  const wantsNothing = machine.config?.text === config.text;
  const neverReboots = machine.talosMinor >= 14;
  if (neverReboots && mode === Mode.REBOOT) {
    throw unimplemented('the REBOOT mode is not supported, please use AUTO or NO_REBOOT modes instead');
  }
  const reboot = !neverReboots && machine.wantsReboot(config);
  if (reboot && mode === Mode.NO_REBOOT) {
    // Talos appends a diff, secrets included.
    const diff = createPatch('config', machine.config?.text ?? '', config.text);
    throw invalidArgument(`this config change can't be applied in immediate mode\ndiff:\n${diff}`);
  }
  const chosen = mode === Mode.AUTO ? (reboot ? Mode.REBOOT : Mode.NO_REBOOT) : mode;
  const answer = (modeDetails: string): ApplyConfigurationResponse => ({
    messages: [{ metadata: undefined, warnings, mode: chosen, modeDetails }],
  });
  if (dryRun) {
    return answer(`Dry run summary:\n${wantsNothing ? 'No changes.' : 'Config would change.'}`);
  }
  if (chosen === Mode.NO_REBOOT) {
    await machine.reconfigure(config);
    return answer('Applied configuration without a reboot');
  }
  machine.world.files.writeConfig(machine.record.ref, config.text);
  if (chosen === Mode.STAGED) {
    return answer('Staged configuration to be applied after the next reboot');
  }
  machine.reboot();
  return answer('Applied configuration with a reboot');
}
