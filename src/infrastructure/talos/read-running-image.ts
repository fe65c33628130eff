/** Reads what an installer must keep of the image that a machine runs. Works in maintenance mode too. */
import { status } from '@grpc/grpc-js';
import { z } from 'zod';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import { MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import type { RunningImage } from '../../reconcile/ports/talos-machines';
import { isServiceError, isTransportFailure } from './connection/call-failures';
import { listResources, parseSpec, readResource } from './read-resource';
import type { TalosConnection } from './connection/talos-connection';

/** An overlay is stored with every probe, so a machine must not be able to report a large one. */
const MAX_OVERLAY_LENGTH = 16 * 1024;

const Extension = z.object({
  metadata: z.object({ name: z.string(), version: z.string().default(''), extraInfo: z.string().optional() }),
});
const Overlay = z
  .object({ image: z.string(), name: z.string(), options: z.record(z.string(), z.unknown()).optional() })
  .refine((overlay) => JSON.stringify(overlay).length <= MAX_OVERLAY_LENGTH, 'the overlay is too large');
const SchematicText = z.object({ overlay: Overlay.optional() });
/** The name becomes part of an image name. */
const PlatformName = z.string().regex(/^[a-z][a-zA-Z0-9-]{0,40}$/);
const PlatformMetadata = z.object({ platform: z.string().default('metal') });
const SecurityState = z.object({ secureBoot: z.boolean() });
const SelinuxState = z.object({ selinuxState: z.string().optional() });
const SECURITY_STATE = ['runtime', 'SecurityStates.talos.dev', 'securitystate'] as const;

export async function readRunningImage(connection: TalosConnection, deadline: number): Promise<RunningImage> {
  const [platform, security, own] = await Promise.all([
    readPlatform(connection, deadline),
    readResource(connection, SECURITY_STATE, deadline),
    readSchematic(connection, deadline),
  ]);
  return { platform: PlatformName.parse(platform), ...SecurityState.parse(security), ...own };
}

export async function enforcesSelinux(connection: TalosConnection, deadline: number): Promise<boolean> {
  const { selinuxState } = SelinuxState.parse(await readResource(connection, SECURITY_STATE, deadline));
  return selinuxState === 'enabled, enforcing';
}

/** The schematic's text stays out of the facts, because it may hold a join token or an embedded config. */
export async function schematicFacts(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'schematicId' | 'overlay'>> {
  const { schematicText: _, ...facts } = await readSchematic(connection, deadline);
  return facts;
}

/** The Image Factory records the schematic as an extension: its ID as the version, and its text as extra information. */
async function readSchematic(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<RunningImage, 'schematicId' | 'schematicText' | 'overlay'>> {
  const found = await listResources(connection, ['runtime', 'ExtensionStatuses.runtime.talos.dev'], deadline);
  const extensions = found.map(({ yaml }) => Extension.parse(parseSpec(yaml)).metadata);
  const { version: schematicId = '', extraInfo } = extensions.find(({ name }) => name === 'schematic') ?? {};
  if (extraInfo === undefined) {
    return { schematicId };
  }
  const { overlay } = SchematicText.parse(parseSpec(extraInfo) ?? {});
  return { schematicId, schematicText: extraInfo, ...(overlay && { overlay }) };
}

/** Before Talos 1.13, maintenance mode refuses the Version call except through SideroLink. */
async function readPlatform(connection: TalosConnection, deadline: number): Promise<string> {
  const version = await unary(connection.machine, MachineServiceService.version, {}, deadline).catch(
    (error: unknown) => {
      if (isTransportFailure(error)) {
        throw error;
      }
    },
  );
  return version?.messages[0]?.platform?.name ?? readPlatformMetadata(connection, deadline);
}

/** Older Talos has no metadata if its platform provided no data. Such a machine loses nothing by becoming `metal`. */
async function readPlatformMetadata(connection: TalosConnection, deadline: number): Promise<string> {
  const id = ['runtime', 'PlatformMetadatas.talos.dev', 'platformmetadata'] as const;
  const spec = await readResource(connection, id, deadline).catch((error: unknown) => {
    if (!isServiceError(error) || error.code !== status.NOT_FOUND) {
      throw error;
    }
  });
  return PlatformMetadata.parse(spec ?? {}).platform;
}
