/** Talos is not ready while any static pod is not. Two of Quorate's pods can be down without any fault of their machine. */
import { AUTOSCALER } from '../../../domain/autoscaling/autoscaler-pod';
import { SERVER_POD } from '../../../domain/konnectivity/konnectivity';
import type { TalosConnection } from '../connection/talos-connection';
import { isDownByKill } from './gather-components';

interface UnmetCondition {
  readonly name: string;
  readonly reason?: string | undefined;
}

/** Talos lists problems such as `NAMESPACE/POD-NODE not ready`, separated by commas. */
const problemsOf = ({ name, reason = '' }: UnmetCondition): string[] =>
  name === 'staticPods' ? reason.split(', ') : [name];

const AUTOSCALER_PREFIX = `${AUTOSCALER.namespace}/${AUTOSCALER.name}-`;
const SERVER_PREFIX = `${SERVER_POD.namespace}/${SERVER_POD.name}-`;

/** Whether the konnectivity server is down because it was killed for lack of memory. */
export async function isKonnectivityKilled(
  connection: TalosConnection,
  reported: readonly UnmetCondition[],
  deadline: number,
): Promise<boolean> {
  const isServerDown = reported.flatMap(problemsOf).some((problem) => problem.startsWith(SERVER_PREFIX));
  return isServerDown && (await isDownByKill(connection, SERVER_PREFIX, deadline).catch(() => false));
}

/**
 * No machine needs the autoscaler. Any client can drive the konnectivity server into its memory limit, so a kill is
 * excused too. Any other failure of that server still counts, because a new config may be its cause.
 */
export function withoutExcusedPods(
  reported: readonly UnmetCondition[],
  wasKilled: boolean,
): UnmetCondition[] {
  const excused = wasKilled ? [AUTOSCALER_PREFIX, SERVER_PREFIX] : [AUTOSCALER_PREFIX];
  return reported.filter(
    (condition) => !problemsOf(condition).every((problem) => excused.some((one) => problem.startsWith(one))),
  );
}
