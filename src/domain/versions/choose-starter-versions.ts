import { latestKubernetes } from './kubernetes-releases';
import { listRemedies, runs, type Offer } from './offer-talos';
import { compareVersions, minorOf } from './parse-version';
import type { VersionContext, VersionPair } from './version-verdict';

/** The newest releases of the minor versions that the shipped templates follow. Talos 1.13 runs this Kubernetes too. */
export const STARTER_VERSIONS: VersionPair = { talosVersion: '1.14.9', kubernetesVersion: '1.36.8' };

/**
 * Fills in the versions of a new cluster: the newest offered patch releases of the starters' minor versions. If the policy
 * excludes that Talos, it gets the newest one, and if its Talos cannot run that Kubernetes, the minor of Talos's default.
 * An installation with preferred Kubernetes releases gets the newest of those, because it may have no others.
 */
export function chooseStarterVersions(
  wanted: { readonly [K in keyof VersionPair]?: string | undefined },
  context: VersionContext,
): VersionPair {
  const offers = listRemedies(undefined, context);
  const starter =
    offers.find(({ version }) => minorOf(version) === minorOf(STARTER_VERSIONS.talosVersion)) ?? offers[0];
  const talosVersion =
    wanted.talosVersion?.replace(/^v/, '') ?? starter?.version ?? STARTER_VERSIONS.talosVersion;
  const offer = offers.find(({ version }) => [version, minorOf(version)].includes(talosVersion));
  const release = context.catalogue.releases.find(({ version }) => version === offer?.version);
  const kubernetes =
    offer === undefined || runs(offer, STARTER_VERSIONS.kubernetesVersion)
      ? STARTER_VERSIONS.kubernetesVersion
      : (release?.defaultKubernetes ?? STARTER_VERSIONS.kubernetesVersion);
  const preferred = offer && newestPreferred(offer, context);
  const newest = preferred ?? latestKubernetes(minorOf(kubernetes), context.catalogue.kubernetes);
  return { talosVersion, kubernetesVersion: wanted.kubernetesVersion ?? newest ?? kubernetes };
}

function newestPreferred(offer: Offer, { catalogue: { kubernetes } }: VersionContext): string | undefined {
  return (kubernetes?.preferred ?? [])
    .filter((version) => runs(offer, version))
    .flatMap((version) => latestKubernetes(minorOf(version), kubernetes) ?? [])
    .sort(compareVersions)
    .at(-1);
}
