import { z } from 'zod';
import {
  findMinor,
  findRelease,
  supportEndedOn,
  type ReleaseCatalogue,
  type TalosRelease,
} from '../../domain/versions/release';
import { SHIPPED_RELEASES } from '../../domain/versions/shipped-releases';
import { PathName, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { VersionText } from './version-text';
import { lineOf } from '../../platform/http/line.schemas';

const Withdrawn = z.strictObject({
  reason: z.string(),
  use: z.string(),
  upstream: z.boolean().describe('It cannot be restored, because no operator withdrew it.'),
});

export const ReleaseView = z
  .strictObject({
    version: z.string(),
    releasedOn: z
      .string()
      .nullable()
      .describe('Release date; null if it is unknown, as for a discovered release.'),
    kubernetes: z
      .strictObject({
        min: z.string(),
        max: z.string(),
        managedMin: z.string().describe('Minimum for managed control planes.'),
      })
      .nullable()
      .describe(
        'Inclusive range of minor versions. Null if unknown, in which case the release is not offered.',
      ),
    supportEndedOn: z.string().nullable().describe('Release date of the next minor version.'),
    withdrawn: Withdrawn.nullable(),
    caution: z.string().nullable().describe('Known issues. The release is allowed, with a warning.'),
    discovered: z.boolean().describe('Listed by the Image Factory but not yet in the bundled catalog.'),
  })
  .meta({ id: 'TalosRelease' });
export type ReleaseView = z.output<typeof ReleaseView>;

export const isWithdrawnUpstream = (version: string): boolean =>
  findRelease(SHIPPED_RELEASES, version)?.withdrawn !== undefined;

export function presentRelease(catalogue: ReleaseCatalogue, release: TalosRelease): ReleaseView {
  const { version, releasedOn = null, withdrawn, caution, upgradeCaution, discovered = false } = release;
  const range = findMinor(catalogue, version)?.kubernetes;
  return {
    version,
    releasedOn,
    kubernetes:
      range === undefined
        ? null
        : { min: range.min, max: range.max, managedMin: range.documentedMin ?? range.min },
    supportEndedOn: supportEndedOn(catalogue, version) ?? null,
    withdrawn:
      withdrawn === undefined
        ? null
        : { reason: withdrawn.reason, use: withdrawn.use, upstream: isWithdrawnUpstream(version) },
    caution: caution ?? upgradeCaution?.reason ?? null,
    discovered,
  };
}

export const listReleases = declareRoute({
  id: 'listReleases',
  method: 'GET',
  path: 'releases',
  tag: 'Releases',
  summary: 'Lists known Talos releases, newest first',
  description: 'See /options for the releases that version policies allow a tenant to use.',
  access: { resource: 'release', verb: 'list' },
  response: z
    .strictObject({
      items: z.array(ReleaseView),
      refreshedAt: Time.nullable().describe('Last successful Image Factory refresh; null if there was none.'),
    })
    .meta({ id: 'TalosReleases' }),
});

const ReleaseParams = z.strictObject({ version: PathName });
export const Reason = lineOf('must not contain control characters')
  .min(1)
  .max(300)
  .describe('Shown to tenants after "was withdrawn:".');

export const withdrawRelease = declareRoute({
  id: 'withdrawRelease',
  method: 'POST',
  path: 'releases/{version}:withdraw',
  tag: 'Releases',
  summary: 'Stops offering a Talos release, and stops the upgrades to it',
  description: 'Machines that run the release keep it. A machine that is being upgraded finishes.',
  access: { resource: 'release', verb: 'withdraw' },
  params: ReleaseParams,
  body: z.strictObject({ reason: Reason, use: VersionText.describe('The release to use instead.') }),
  response: ReleaseView,
});

export const restoreRelease = declareRoute({
  id: 'restoreRelease',
  method: 'POST',
  path: 'releases/{version}:restore',
  tag: 'Releases',
  summary: 'Restores a Talos release that an operator withdrew',
  access: { resource: 'release', verb: 'restore' },
  params: ReleaseParams,
  response: ReleaseView,
});
