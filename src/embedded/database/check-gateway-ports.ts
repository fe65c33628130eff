/** The Helm hook runs this before it migrates, so that a smaller default range never takes a cluster's port away. */
import { withClient } from './migrate';

/** Reads the row as JSON, because the oldest databases lack the column. */
export async function checkGatewayPorts(url: string, first: number, count: number): Promise<void> {
  await withClient(url, async (client) => {
    const { rowCount } = await client.query(`SELECT WHERE to_regclass('clusters') IS NOT NULL`);
    const highest = `SELECT max((to_jsonb(c) ->> 'gateway_port')::int) AS port FROM clusters c`;
    const port = rowCount === 0 ? null : (await client.query<{ port: number | null }>(highest)).rows[0]?.port;
    if (typeof port === 'number' && port >= first + count) {
      throw new Error(
        `a cluster has gateway port ${port}, which this release would close. Nothing was changed. ` +
          `Set clusterPorts.count to at least ${port - first + 1}; the default of chart 0.2.0 was 100.`,
      );
    }
  });
}
