/** What a new cluster takes from its installation. The profile is recorded when the installation is first seeded. */

export const INSTALLATION_PROFILES = ['basic', 'production'] as const;
export type InstallationProfile = (typeof INSTALLATION_PROFILES)[number];

export interface InstallationDefaults {
  /** Installations without a recorded profile are basic. */
  readonly profile: InstallationProfile | null | undefined;
  /** `npm start` asks for `registered` on simulated machines. */
  readonly controlPlaneNodes: 'registered' | 'hidden' | undefined;
  readonly hasLink: boolean;
}

export interface ManagedDefaults {
  readonly hiddenNodes: boolean;
  readonly konnectivityDefault: boolean;
}

/**
 * Simulated machines run no container, so they need no protection from pods and have no konnectivity. A production
 * installation, or one that real machines can reach through the link, ignores a request for registered nodes.
 */
export function managedDefaults({
  profile,
  controlPlaneNodes,
  hasLink,
}: InstallationDefaults): ManagedDefaults {
  const isSimulated = controlPlaneNodes === 'registered' && profile !== 'production' && !hasLink;
  return { hiddenNodes: !isSimulated, konnectivityDefault: !isSimulated };
}
