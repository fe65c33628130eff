/** The first release of each Node line with the fixes for CVE-2026-111497, CVE-2026-106069 and CVE-2026-105482. */
import semver from 'semver';

const FIXED = '^22.23.4 || ^24.22.1 || >=26.12.1';

/** Undefined if this version of Node has the fixes. */
export function warnOfNode(version: string): string | undefined {
  return semver.satisfies(version, FIXED, { includePrerelease: true })
    ? undefined
    : `Node ${version} lacks security fixes: a compressed HTTP response can run code in it (CVE-2026-111497). In production, use Node 24.22.1 or a later 24, or 22.23.4 or a later 22.`;
}
