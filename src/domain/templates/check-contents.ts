/** Checks a template's names, size, manifests, health checks and disk selectors. Already stored content is accepted. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { setPath } from '../clusters/set-path';
import { findSelectorFault } from '../storage/disk-selector';
import { readHealthCheck } from '../manifest/read-health-check';
import { readManifest } from '../manifest/read-manifest';
import type { Violation } from '../shared/errors';
import { checkPatchCopies } from './check-patch-copies';

export async function checkContents(
  spec: ClusterSpec,
  stored: ClusterSpec | undefined,
): Promise<Violation[]> {
  const [manifests, checks] = [stored?.manifests, stored?.healthChecks].map(
    (list) => new Set(list?.map(({ content }) => content)),
  );
  const ofManifests = spec.manifests.flatMap(({ name, content }, index) =>
    (manifests?.has(content) ? [] : readManifest(content).faults).map(({ line, code, reason, remedy }) => ({
      path: `Cluster.kubernetes.manifests[${index}]`,
      code,
      reason: `manifest ${name}${line === undefined ? '' : `, line ${line}`}: ${reason}`,
      remedy,
    })),
  );
  const ofChecks = (spec.healthChecks ?? []).flatMap(({ name, content }, index) =>
    checks?.has(content) || readHealthCheck(content) !== undefined
      ? []
      : [
          {
            path: `Cluster.kubernetes.healthchecks[${index}]`,
            code: 'HEALTH_CHECK_JOB',
            reason: `Health check ${name} is not a Kubernetes Job.`,
            remedy: 'Give one batch/v1 Job of at most 256 KiB, with spec.template.spec.containers.',
          },
        ],
  );
  return [
    ...checkNewNames(spec, stored),
    ...checkPatchCopies(spec, stored),
    ...ofManifests,
    ...ofChecks,
    ...(await checkSelectors(spec)),
  ];
}

/** A command line would read such a name as a flag. Stored names stay valid. */
function checkNewNames(spec: ClusterSpec, stored: ClusterSpec | undefined): Violation[] {
  const pathsOf = (one: ClusterSpec | undefined): string[] => [
    ...(one?.name.startsWith('-') === true ? ['Cluster.name'] : []),
    ...(one?.workers ?? []).filter(({ name }) => name.startsWith('-')).map((set) => `${setPath(set)}.name`),
  ];
  const known = new Set(pathsOf(stored));
  const fault = {
    code: 'NAME',
    reason: 'A name cannot start with a dash.',
    remedy: 'Start it with a letter or a digit.',
  };
  return pathsOf(spec).flatMap((path) => (known.has(path) ? [] : [{ path, ...fault }]));
}

async function checkSelectors({ machines }: ClusterSpec): Promise<Violation[]> {
  const violations: Violation[] = [];
  for (const { machineId, installDiskSelector: selector } of machines) {
    const fault = selector === undefined ? undefined : await findSelectorFault(selector);
    if (fault !== undefined) {
      const path = `Machine[${machineId}].install.diskSelector`;
      const remedy = 'Use a boolean expression, such as disk.transport == "nvme".';
      violations.push({ path, code: 'DISK_SELECTOR', reason: `invalid disk selector: ${fault}`, remedy });
    }
  }
  return violations;
}
