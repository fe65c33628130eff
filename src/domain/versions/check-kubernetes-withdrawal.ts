/** Keeps clusters from getting a Kubernetes release that an operator has withdrawn. */
import { kubernetesReleasesOf, latestKubernetes } from './kubernetes-releases';
import { minorOf, sameVersion } from './parse-version';
import type { Violation } from '../shared/errors';
import { KUBERNETES_PATH, type VersionContext } from './version-verdict';

/** Returns the refusal of a withdrawn release. `version` must be readable. */
export function checkKubernetesWithdrawal(version: string, context: VersionContext): Violation[] {
  const { kubernetes } = context.catalogue;
  const minor = minorOf(version);
  const release = kubernetesReleasesOf(minor, kubernetes).find((one) => sameVersion(one.version, version));
  if (release?.withdrawn === undefined) {
    return [];
  }
  const offered = latestKubernetes(minor, kubernetes);
  return [
    {
      ...context.locate?.(KUBERNETES_PATH),
      path: KUBERNETES_PATH,
      code: 'KUBERNETES_WITHDRAWN',
      reason: `Kubernetes ${release.version} was withdrawn: ${release.withdrawn}.`,
      remedy: offered === undefined ? 'Choose another release.' : `Use v${offered}.`,
    },
  ];
}
