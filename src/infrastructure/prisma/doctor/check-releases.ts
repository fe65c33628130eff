/** The `doctor` check for release catalogs that are not refreshed. */
import { warnOfCatalogue, type FeedState } from '../../../domain/versions/stale-catalogues';
import { withClient } from '../database-checks';
import { KUBERNETES_FEED } from '../../../modules/releases/ports/release-feed';
import type { ConfigValues } from '../../../platform/config/config';

export async function findStaleCatalogues(values: ConfigValues): Promise<string | undefined> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<{ url: string; refreshedAt: Date | null; lastError: string | null }>(
      `SELECT url, refreshed_at AS "refreshedAt", last_error AS "lastError" FROM release_feeds ORDER BY due_at DESC`,
    ),
  );
  // A feed keeps its row when its URL changes. The current one is due last.
  const stateOf = (setting: string | undefined, isKubernetes: boolean): FeedState | undefined => {
    const row = rows.find(({ url }) => url.startsWith(KUBERNETES_FEED) === isKubernetes);
    return setting === undefined
      ? undefined
      : { refreshedAt: row?.refreshedAt ?? undefined, lastError: row?.lastError ?? undefined };
  };
  const now = new Date();
  const warnings = [
    warnOfCatalogue('Talos', stateOf(values.IMAGE_FACTORY_URL, false), now),
    // With preferred releases, the operator has chosen to add new ones by hand.
    values.PREFERRED_KUBERNETES_RELEASES.length > 0
      ? undefined
      : warnOfCatalogue('Kubernetes', stateOf(values.KUBERNETES_RELEASES_URL, true), now),
  ];
  return warnings.filter((one) => one !== undefined).join('\n      ') || undefined;
}
