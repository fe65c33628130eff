/** Reads a small text file of a machine. */
import { status } from '@grpc/grpc-js';
import { MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { isServiceError } from './connection/call-failures';
import { collect, type TalosConnection } from './connection/talos-connection';

export async function readFile(
  { machine }: TalosConnection,
  path: string,
  deadline: number,
): Promise<string> {
  const parts = await collect(machine, MachineServiceService.read, { path }, { deadline });
  return Buffer.concat(parts.map(({ bytes }) => bytes)).toString('utf8');
}

/** Older Talos reports a missing file with no code of its own. */
export const isMissingFile = (error: unknown): boolean =>
  isServiceError(error) && (error.code === status.NOT_FOUND || error.details.includes('no such file'));
