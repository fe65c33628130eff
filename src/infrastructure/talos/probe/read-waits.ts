/** Reads Talos's words about the services that wait and the volumes that failed. A tenant can make a machine say anything. */
import { z } from 'zod';
import { quote } from '../../../domain/checks/check-report';
import { isExtensionService, isUserVolume } from '../../../domain/machines/boot-waits';
import type { MachineFacts, TalosReport } from '../../../domain/machines/machine-facts';
import type { ServiceInfo } from '../../../generated/proto/talos/machine/machine';
import type { TalosConnection } from '../connection/talos-connection';
import { listResources, parseSpec } from '../read-resource';

const MAX_REPORTS = 8;
const MAX_ID_LENGTH = 64;

const Volume = z.object({ phase: z.string(), errorMessage: z.string().optional() });

const reportOf = (id: string, message: string): TalosReport => ({
  id: quote(id.slice(0, MAX_ID_LENGTH)),
  message: quote(message),
});

/** Talos appends a crashed service's last log line, which may hold a secret. */
const withoutLog = (message: string): string => message.split(' (last log ', 1)[0] ?? '';

/** Talos's own services come first, so that many extensions cannot hide one. */
export function waitingServices(all: readonly ServiceInfo[]): Pick<MachineFacts, 'waitingServices'> {
  const found = all
    .filter(({ state }) => state === 'Waiting' || state === 'Failed')
    .sort((a, b) => Number(isExtensionService(a.id)) - Number(isExtensionService(b.id)))
    .slice(0, MAX_REPORTS)
    .map(({ id, state, events }) => reportOf(id, withoutLog(events?.events.at(-1)?.msg ?? state)));
  return found.length === 0 ? {} : { waitingServices: found };
}

/** Some system volumes are optional, so only a user's counts as failed when it is missing. */
const hasFailed = (id: string, yaml: string): boolean =>
  /^phase: failed$/m.test(yaml) || (isUserVolume(id) && /^phase: missing$/m.test(yaml));

/** A machine has dozens of volumes, so only the failed ones are parsed. */
export async function failedVolumes(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'failedVolumes' | 'volumesUnknown'>> {
  try {
    const all = await listResources(connection, ['runtime', 'VolumeStatuses.block.talos.dev'], deadline);
    const found = all
      .filter(({ id, yaml }) => hasFailed(id, yaml))
      .slice(0, MAX_REPORTS)
      .map(({ id, yaml }) => {
        const { phase, errorMessage = phase } = Volume.parse(parseSpec(yaml));
        return reportOf(id, errorMessage);
      });
    return found.length === 0 ? {} : { failedVolumes: found };
  } catch {
    return { volumesUnknown: true };
  }
}
