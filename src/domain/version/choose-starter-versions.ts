import { listRemedies, runs } from './offer-talos';
import { minorOf } from './parse-version';
import type { VersionContext } from './version-verdict';

interface Versions {
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

/** The versions of the shipped templates. Talos 1.13 is the newest minor version that has run on real machines. */
const STARTER_VERSIONS: Versions = { talosVersion: '1.13.9', kubernetesVersion: '1.34.3' };

/** Fills in the versions of a new cluster: the starters' where they are allowed, else the newest Talos and its Kubernetes. */
export function chooseStarterVersions(
  wanted: { readonly [K in keyof Versions]?: string | undefined },
  context: VersionContext,
): Versions {
  const offers = listRemedies(undefined, context);
  const starter = offers.find(({ version }) => version === STARTER_VERSIONS.talosVersion) ?? offers[0];
  const talosVersion =
    wanted.talosVersion?.replace(/^v/, '') ?? starter?.version ?? STARTER_VERSIONS.talosVersion;
  const offer = offers.find(({ version }) => [version, minorOf(version)].includes(talosVersion));
  const release = context.catalogue.releases.find(({ version }) => version === offer?.version);
  const fallback =
    offer !== undefined && !runs(offer, STARTER_VERSIONS.kubernetesVersion)
      ? release?.defaultKubernetes
      : undefined;
  return {
    talosVersion,
    kubernetesVersion: wanted.kubernetesVersion ?? fallback ?? STARTER_VERSIONS.kubernetesVersion,
  };
}
