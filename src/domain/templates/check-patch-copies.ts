/** A patch for all workers is stored once for each pool, so each copy counts against a template's limits. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { Violation } from '../shared/errors';
import { inMib } from '../yaml/yaml-limits';
import { MAX_CONTENT_CHARACTERS, MAX_CONTENTS } from './template-context';

function sizeOf(spec: ClusterSpec): { readonly count: number; readonly characters: number } {
  const owners = [spec.controlPlane, ...spec.workers, ...spec.machines];
  const stored = [
    ...spec.patches.map(({ content, workersOnly }) => ({
      content,
      copies: workersOnly === true ? spec.workers.length : 1,
    })),
    ...[...owners.flatMap(({ patches }) => patches), ...spec.manifests].map(({ content }) => ({
      content,
      copies: 1,
    })),
  ];
  return {
    count: stored.reduce((sum, { copies }) => sum + copies, 0),
    characters: stored.reduce((sum, { content, copies }) => sum + content.length * copies, 0),
  };
}

/** A stored spec that is above a limit may stay there, but not grow further. */
export function checkPatchCopies(spec: ClusterSpec, before: ClusterSpec | undefined): Violation[] {
  const shared = spec.patches.findIndex(({ workersOnly }) => workersOnly === true);
  if (shared < 0) {
    return [];
  }
  const { count, characters } = sizeOf(spec);
  const stored = before === undefined ? { count: 0, characters: 0 } : sizeOf(before);
  const isTooLarge =
    count > Math.max(MAX_CONTENTS, stored.count) ||
    characters > Math.max(MAX_CONTENT_CHARACTERS, stored.characters);
  const violation = {
    path: `Cluster.patches[${shared}]`,
    code: 'CONTENT_TOO_LARGE',
    reason: `A patch that applies only to workers counts once for each of the ${spec.workers.length} pools. This makes ${count} patches and manifests with ${inMib(characters)}; the limits are ${MAX_CONTENTS} and ${inMib(MAX_CONTENT_CHARACTERS)}.`,
    remedy: 'Merge such patches into fewer, or move each to the Workers documents that need it.',
  };
  return isTooLarge ? [violation] : [];
}
