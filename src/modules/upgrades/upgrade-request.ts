import type { Revision } from '../templates/stored-template';

/** The target versions of an upgrade, with or without the `v` prefix. An omitted version stays unchanged. */
export interface UpgradeRequest {
  readonly talosVersion?: string | undefined;
  readonly kubernetesVersion?: string | undefined;
}

export function withVersions(input: UpgradeRequest): Revision {
  const bare = (version: string): string => version.replace(/^v/, '');
  return (spec) => ({
    ...spec,
    talosVersion: bare(input.talosVersion ?? spec.talosVersion),
    kubernetesVersion: bare(input.kubernetesVersion ?? spec.kubernetesVersion),
  });
}
