/** Stands in for the reconciler in tests of rollouts that have no machines. */
import { reportForOperators, type GivenStatus } from './a-report';
import type { TestApi } from './api';

/**
 * Writes the report of each cluster whose stored status is about its current spec and platform config.
 * @param facts by cluster name, what its machines would show.
 */
export async function writeReports(
  { sql }: Pick<TestApi, 'sql'>,
  now = new Date(),
  facts: Readonly<Record<string, Partial<GivenStatus>>> = {},
): Promise<void> {
  const { rows } = await sql.query(`
    SELECT id, name, generation, platform_config_id, state, conditions, verdict, NOT managed AS "isSelfHosted",
           restore IS NOT NULL AS "isRestoring", takes_back_since IS NOT NULL AS "takesBack"
    FROM clusters
    WHERE observed_generation = generation AND observed_platform_config_id IS NOT DISTINCT FROM platform_config_id`);
  for (const { id, name, generation, platform_config_id: config, verdict, ...status } of rows) {
    const report = reportForOperators({ ...verdict, ...status, ...facts[name] }, now);
    const stored = { ...report, generation, platformConfigId: config ?? undefined };
    await sql.query('UPDATE clusters SET change_report = $2 WHERE id = $1', [id, stored]);
  }
}
