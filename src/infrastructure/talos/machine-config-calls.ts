/** Reads and applies machine configs, with the same meaning of "needs a reboot" on every Talos version. */
import { status } from '@grpc/grpc-js';
import { isScalar, parseAllDocuments } from 'yaml';
import { parseConfigDocuments } from '../../domain/machine-config/config-document';
import { fieldsThatReboot } from '../../domain/machine-config/reboot-fields';
import {
  ApplyConfigurationRequest_Mode as Mode,
  MachineServiceService,
  type ApplyConfiguration,
} from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import type { ConfigMode, ConfigVerdict } from '../../reconcile/ports/talos-machines';
import { isServiceError, messageOf } from './connection/call-failures';
import { talosVersion } from './probe/gather-machine-facts';
import { reboot } from './install-talos';
import { readResourceYaml } from './read-resource';
import type { TalosConnection } from './connection/talos-connection';
import { talosHas } from '../../domain/versions/talos-capabilities';

export async function readConfig(connection: TalosConnection, deadline: number): Promise<string> {
  const yaml = await connection.withLargeResponses((large) =>
    readResourceYaml(large, ['config', 'MachineConfigs.config.talos.dev', 'v1alpha1'], deadline),
  );
  // Talos 1.8 sends the config itself; later versions wrap it in a YAML string.
  const contents = parseAllDocuments(yaml)[0]?.contents;
  return isScalar(contents) ? String(contents.value) : yaml;
}

const senderOf =
  (connection: TalosConnection, yaml: string, deadline: number) =>
  async (mode: Mode, dryRun = false): Promise<ApplyConfiguration | undefined> => {
    const request = { data: Buffer.from(yaml), mode, dryRun, tryModeTimeout: undefined };
    // The response can contain the difference between the configs.
    const { messages } = await connection.withLargeResponses(({ machine }) =>
      unary(machine, MachineServiceService.applyConfiguration, request, deadline),
    );
    return messages[0];
  };

export async function stageConfig(
  connection: TalosConnection,
  yaml: string,
  deadline: number,
): Promise<void> {
  await senderOf(connection, yaml, deadline)(Mode.STAGED).catch(unlessInvalid);
}

export async function applyConfig(
  connection: TalosConnection,
  yaml: string,
  mode: ConfigMode,
  deadline: number,
): Promise<ConfigVerdict> {
  const send = senderOf(connection, yaml, deadline);
  const bootOnly = mode === 'maintenance' ? [] : await unnoticedBootFields(connection, yaml, deadline);
  try {
    if (bootOnly.length === 0) {
      return applied(await send(mode === 'live' ? Mode.NO_REBOOT : Mode.AUTO));
    }
    // Staging leaves the running config unchanged, so if the Reboot call is lost, a retry sees the same difference.
    const answer = await send(Mode.STAGED, mode === 'live');
    if (mode === 'live') {
      return { outcome: 'needs-reboot', message: `a reboot is needed for ${bootOnly.join(', ')}` };
    }
    await reboot(connection, deadline);
    return applied(answer);
  } catch (error) {
    if (!isInvalid(error)) {
      throw error;
    }
    // Up to 1.13, Talos also reports "invalid" for a change that needs a reboot. A dry run distinguishes the two.
    const trial = mode === 'live' ? await send(Mode.AUTO, true).catch(unlessInvalid) : undefined;
    return { outcome: trial?.mode === Mode.REBOOT ? 'needs-reboot' : 'rejected', message: messageOf(error) };
  }
}

/** Changed fields that take effect only at boot, and that this machine would accept without rebooting. */
async function unnoticedBootFields(
  connection: TalosConnection,
  yaml: string,
  deadline: number,
): Promise<readonly string[]> {
  const { talosVersion: version = '' } = await talosVersion(connection, deadline);
  return !talosHas('appliesWithoutReboot', version)
    ? []
    : fieldsThatReboot(
        parseConfigDocuments(await readConfig(connection, deadline)),
        parseConfigDocuments(yaml),
      );
}

const isInvalid = (error: unknown): boolean =>
  isServiceError(error) && error.code === status.INVALID_ARGUMENT;

/** A dry run that fails for another reason says nothing about the config, and must not halt the rollout. */
function unlessInvalid(error: unknown): undefined {
  if (!isInvalid(error)) {
    throw error;
  }
}

const applied = (answer: ApplyConfiguration | undefined): ConfigVerdict => ({
  outcome: 'applied',
  message: [answer?.modeDetails ?? '', ...(answer?.warnings ?? [])].filter((line) => line !== '').join('\n'),
});
