/** Installs and upgrades machines that need another installer than the ordinary one for bare metal. */
import { A_SPEC } from '../support/a-cluster';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

const OVERLAY = `overlay:
    image: siderolabs/sbc-raspberrypi
    name: rpi_generic
    options:
        configTxtAppend: dtoverlay=disable-bt
`;

test(
  'an install and an extension change keep the platform, Secure Boot and overlay of a board',
  async () => {
    world.hardware = { platform: 'nocloud', secureBoot: true, schematic: `${OVERLAY}customization: {}\n` };
    const id = await world.create('boards', 's', 1);
    await world.addWorker(id, 'workers');
    await world.hint(id);
    const records = () => world.cloud.files.loadAll();
    const settle = (what: string, isDone: () => boolean): Promise<unknown> =>
      eventually(what, async () => isDone() && (await world.state(id)) === 'Ready', LIMIT_MS).catch(
        async (error: unknown) => {
          throw new Error(`${String(error)}: ${await world.explain(id)}`);
        },
      );
    const installer = (schematicId = ''): unknown =>
      expect.stringContaining(`/nocloud-installer-secureboot/${schematicId}:v${A_SPEC.talosVersion}`);

    await settle('both are installed', () => records().filter((r) => r.installedImage).length === 2);
    const own = records()[0]?.schematicId;
    expect(records().map((r) => r.installedImage)).toEqual([installer(own), installer(own)]);

    await world.sql.query(`UPDATE clusters SET spec = jsonb_set(spec, '{workers}', $2) WHERE id = $1`, [
      id,
      JSON.stringify([
        { ...A_SPEC.controlPlane, name: 'workers', role: 'worker', systemExtensions: ['siderolabs/zfs'] },
      ]),
    ]);
    await world.resize(id, 's', 1);
    const upgraded = () => records().find((r) => r.installedSchematic !== own);
    await settle('the worker is upgraded', () => upgraded() !== undefined);
    const { installedImage, installedSchematic = '', ref = '' } = upgraded() ?? {};
    expect(installedImage).toEqual(installer(installedSchematic));
    expect(world.cloud.imageFactory.textOf(installedSchematic)).toContain(OVERLAY);
    expect(world.cloud.find(ref)?.stage).toBe('running');
    expect(await world.events(id, 'UpgradeStarted')).toHaveLength(1);
  },
  2 * LIMIT_MS,
);
