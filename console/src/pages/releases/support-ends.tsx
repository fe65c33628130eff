/** When the support of a minor version ends. */
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { rowsSoFar } from '../../api/paging';
import { useMay } from '../../api/permissions';
import { releasesQuery, kubernetesReleasesQuery } from '../../api/platform';
import type { Violation } from '../../api/problem';
import { optionsQuery } from '../../api/templates';
import { Notice } from '../../ui/notice';

const DAY_MS = 86_400_000;
const WARNING_DAYS = 60;

export const minorOf = (version: string): string => version.replace(/^v/, '').split('.', 2).join('.');

interface Versions {
  readonly tenant: string;
  readonly talos: string;
  readonly kubernetes: string;
}

interface SupportEnd {
  /** Such as `Talos 1.13`. */
  readonly minor: string;
  readonly text: string;
  readonly isNear: boolean;
  readonly hasEnded: boolean;
}

/** A Talos minor version has a date once the next one is released, and then the policy's grace period. */
export function useSupportEnds({ tenant, talos, kubernetes }: Versions): readonly SupportEnd[] {
  const enabled = useMay(tenant, 'release', 'list');
  const releases = rowsSoFar(useQuery({ ...releasesQuery, enabled }).data);
  const minors = rowsSoFar(useQuery({ ...kubernetesReleasesQuery, enabled }).data);
  const graceDays = useQuery({ ...optionsQuery, enabled }).data?.versionPolicy.supportGraceDays;
  const [now] = useState(Date.now);
  const describe = (
    minor: string,
    date: string | null | undefined,
    days: number | undefined,
  ): SupportEnd[] => {
    if (!date || days === undefined) {
      return [];
    }
    const end = Date.parse(date) + days * DAY_MS;
    const text = `${end > now ? 'ends' : 'ended'} on ${new Date(end).toISOString().slice(0, 10)}`;
    return [{ minor, text, isNear: end - now <= WARNING_DAYS * DAY_MS, hasEnded: end <= now }];
  };
  return [
    ...describe(
      `Kubernetes ${minorOf(kubernetes)}`,
      minors.find(({ minor }) => minor === minorOf(kubernetes))?.supportEndsOn,
      0,
    ),
    ...describe(
      `Talos ${minorOf(talos)}`,
      releases.find(({ version }) => minorOf(version) === minorOf(talos))?.supportEndedOn,
      graceDays,
    ),
  ];
}

/** The server warns of a Kubernetes version whose support has ended, unless the installation has turned that off. */
const isLeftToServer = ({ minor, hasEnded }: SupportEnd, warnings: readonly Violation[]): boolean =>
  hasEnded &&
  (minor.startsWith('Kubernetes') || warnings.some(({ code }) => code === 'TALOS_END_OF_SUPPORT'));

export const SupportWarnings = ({ warnings, ...versions }: Versions & { warnings: readonly Violation[] }) =>
  useSupportEnds(versions)
    .filter((end) => end.isNear && !isLeftToServer(end, warnings))
    .map(({ minor, text }) => (
      <Notice key={minor} tone="warn">
        Support for {minor} {text}. Choose a newer version for a cluster that you will keep.
      </Notice>
    ));
