/** Races two version changes of one managed cluster, many times: it is never downgraded, and at most one upgrade runs. */
import * as fc from 'fast-check';
import { SHIPPED_RELEASES } from '../../src/domain/versions/shipped-releases';
import { compareVersions, isPrerelease, minorsUp } from '../../src/domain/versions/parse-version';
import { createTestApi, type Answered, type TestApi } from '../support/api';

const PAIRS = 50;
/** Those that run Kubernetes 1.31, in ascending order. */
const RELEASES = SHIPPED_RELEASES.releases
  .filter(({ version, withdrawn }) => withdrawn === undefined && !isPrerelease(version))
  .map(({ version }) => version)
  .filter((version) => compareVersions(version, '1.8.1') >= 0 && compareVersions(version, '1.14.0') < 0)
  .sort(compareVersions);

const template = (talosVersion: string): string => `kind: Cluster
name: raced
kubernetes: {version: v1.31.4}
talos: {version: v${talosVersion}}
---
kind: ControlPlane
managed: {enabled: true, size: m}
`;

describe('version races', () => {
  let api: TestApi;
  let token: string;
  beforeAll(async () => {
    api = await createTestApi();
    token = await api.token('acme', 'operator');
  });
  afterAll(() => api.close());

  const sync = (talosVersion: string): Promise<Answered> =>
    api.send('POST', 'tenants/acme/templates:sync?accept=minor', {
      token,
      body: { template: template(talosVersion) },
    });
  const current = async (): Promise<string> => {
    const { rows } = await api.sql.query<{ version: string }>(
      `SELECT spec ->> 'talosVersion' AS version FROM clusters WHERE name = 'raced'`,
    );
    return rows[0]?.version ?? '';
  };
  const unfinished = async (): Promise<number> => {
    const { rows } = await api.sql.query(
      `SELECT 1 FROM operations o JOIN clusters c ON c.id = o.cluster_id WHERE c.name = 'raced' AND o.state IN ('Pending', 'Running')`,
    );
    return rows.length;
  };
  /** Simulates the reconciler: some machines have reached the target version, and one has not. */
  const machinesRun = async (versions: readonly string[]): Promise<void> => {
    await api.sql.query(
      `DELETE FROM cluster_machines USING clusters c WHERE c.id = cluster_id AND c.name = 'raced'`,
    );
    for (const [index, version] of versions.entries()) {
      await api.sql.query(
        `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready, talos_version)
         SELECT gen_random_uuid(), tenant_id, id, 'control-planes', $1, 'control-plane', true, 'Running', true, $2
         FROM clusters WHERE name = 'raced'`,
        [`cp-${index}`, version],
      );
    }
  };

  test(`${PAIRS} pairs of concurrent syncs never downgrade, skip a minor or leave two operations`, async () => {
    const [lowest = ''] = RELEASES;
    expect((await sync(lowest)).status).toBe(202);
    const near = fc.integer({ min: -4, max: 6 });
    const pairs = fc.sample(fc.tuple(near, near, fc.boolean()), { numRuns: PAIRS, seed: 1 });
    let went = 0;
    for (const [left, right, isReached] of pairs) {
      const before = await current();
      const at = RELEASES.indexOf(before);
      const pick = (step: number): string =>
        RELEASES[Math.min(Math.max(at + step, 0), RELEASES.length - 1)] ?? before;
      const wanted = [pick(left), pick(right)];
      const answers = await Promise.all(wanted.map(sync));
      const after = await current();

      expect(compareVersions(after, before)).toBeGreaterThanOrEqual(0);
      expect(minorsUp(before, after)).toBeLessThanOrEqual(1);
      expect([before, ...wanted]).toContain(after);
      expect(await unfinished()).toBe(1);
      for (const [index, { status, body }] of answers.entries()) {
        // A refused change has a reason. An accepted one is in effect, or was superseded by a higher version.
        const errors = body.errors as { code: string }[] | undefined;
        expect(status === 202 || status === 422 || status === 409).toBe(true);
        if (status === 202) {
          expect(compareVersions(after, wanted[index] ?? '')).toBeGreaterThanOrEqual(0);
        } else {
          expect(['DOWNGRADE_REFUSED', 'MINOR_SKIPPED']).toContain(errors?.[0]?.code);
        }
      }
      went += after === before ? 0 : 1;
      await machinesRun(isReached ? [after, after, after] : [after, before, before]);
    }
    expect(went).toBeGreaterThan(10);
  });

  test('an upgrade in progress can be neither reverted nor used to skip a minor', async () => {
    await api.sql.query(
      `UPDATE clusters SET spec = jsonb_set(spec, '{talosVersion}', '"1.11.6"') WHERE name = 'raced'`,
    );
    await machinesRun(['1.11.6', '1.10.9', '1.10.9']);
    const up = await sync('1.12.11');
    expect(up.body.errors).toMatchObject([{ code: 'MINOR_SKIPPED' }]);
    const back = await sync('1.10.9');
    expect(back.body.errors).toMatchObject([{ code: 'DOWNGRADE_REFUSED' }]);
    await machinesRun(['1.11.6', '1.11.6', '1.11.6']);
    expect((await sync('1.12.11')).body).toMatchObject({ kind: 'upgrade' });
  });

  test('a managed cluster refuses a version below that of its newest machine', async () => {
    await machinesRun(['1.12.11', '1.13.9', '1.12.11']);
    const answer = await sync('1.13.8');
    expect(answer.body.errors).toMatchObject([{ code: 'DOWNGRADE_REFUSED' }]);
  });
});
