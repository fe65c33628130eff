import { NativeSelect, type NativeSelectProps } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { rowsSoFar } from '../../api/paging';
import { releasesQuery, kubernetesReleasesQuery } from '../../api/platform';
import { minorOf } from './support-ends';

type Part = 'talos' | 'kubernetes';

/** A prerelease such as `1.14.0-rc.1` is older than `1.14.0`. */
const sortKey = (version: string): string => (version.includes('-') ? version : `${version}-z`);

/** The releases that are not withdrawn, newest first. */
export function useVersions(part: Part): string[] {
  const talos = useQuery({ ...releasesQuery, enabled: part === 'talos' });
  const kubernetes = useQuery({ ...kubernetesReleasesQuery, enabled: part === 'kubernetes' });
  const all =
    part === 'talos' ? rowsSoFar(talos.data) : rowsSoFar(kubernetes.data).flatMap(({ releases }) => releases);
  return all
    .filter(({ withdrawn }) => withdrawn === null)
    .map(({ version }) => version)
    .sort((a, b) => sortKey(b).localeCompare(sortKey(a), 'en', { numeric: true }));
}

interface VersionSelectProps extends NativeSelectProps {
  readonly part: Part;
  /** The label of the empty choice. */
  readonly none: string;
  /** Also offers each minor version, which follows its patch releases. */
  readonly withMinors?: boolean;
  readonly except?: string;
}

export function VersionSelect({ part, none, withMinors = false, except, ...select }: VersionSelectProps) {
  const versions = useVersions(part).flatMap((version) =>
    withMinors ? [minorOf(version), version] : [version],
  );
  const choices = [...new Set([...versions, String(select.value)])].filter(
    (value) => value !== '' && value !== except,
  );
  return <NativeSelect {...select} data={[{ value: '', label: none }, ...choices]} />;
}
