/** The versions that a cluster's machines run, which differ from its template's during an upgrade. */
import { z } from 'zod';
import { compareVersions, readVersion } from './parse-version';
import type { Stored } from '../shared/stored';
import type { AskedVersions } from './version-verdict';

/** Each list is in ascending order, without the `v` prefix. */
export const RunningVersions = z.object({ talos: z.array(z.string()), kubernetes: z.array(z.string()) });
export type RunningVersions = Stored<typeof RunningVersions>;

export const NONE_RUNNING: RunningVersions = { talos: [], kubernetes: [] };

/** Stands for the version of a cluster whose machines have reported none. */
export const UNKNOWN_VERSION = 'unknown';

/** While no machine reports a version, those from `before` stay. */
export function runningVersions(machines: readonly AskedVersions[], before = NONE_RUNNING): RunningVersions {
  const of = (part: keyof RunningVersions): readonly string[] => {
    const reported = machines.map((machine) => machine[`${part}Version`]?.replace(/^v/, '') ?? '');
    const versions = reported.filter((version) => readVersion(version) !== undefined);
    return versions.length === 0 ? before[part] : [...new Set(versions)].sort(compareVersions);
  };
  return { talos: of('talos'), kubernetes: of('kubernetes') };
}
