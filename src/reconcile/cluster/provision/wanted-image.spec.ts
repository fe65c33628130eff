import { A_SPEC } from '../../../../test/support/a-cluster';
import { aClusterRow, aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { remember, type MachineHistory } from '../../../domain/machines/machine-history';
import type { ClusterSnapshot } from '../../../domain/planner/model/cluster-snapshot';
import { planSchematics } from '../../../domain/planner/provision/plan-schematics';
import { PLAIN_SCHEMATIC } from '../../../domain/schematic/schematic';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { outdatedSchematics, unregistered, wantedImage, withImages, type WantedImage } from './wanted-image';

const FACTORY = 'factory.test';
const KEY = `${FACTORY} ${PLAIN_SCHEMATIC}`;

const rowsWith = (schematics: ClusterRow['schematics'], machines: MachineRow[] = []): ClusterRows =>
  clusterRows({ cluster: { schematics }, machines });

describe('the plain schematic', () => {
  it('is registered once with each private factory, and never with the public one', () => {
    const registered = rowsWith({ [KEY]: { id: PLAIN_SCHEMATIC } });
    expect(unregistered(rowsWith({}), FACTORY)).toEqual([{ key: KEY, text: 'customization: {}\n' }]);
    expect(unregistered(registered, FACTORY)).toEqual([]);
    expect(outdatedSchematics(registered, FACTORY)).toEqual([]);
    expect(unregistered(registered, 'other.test')).toHaveLength(1);
    expect(unregistered(rowsWith({}), undefined)).toEqual([]);
  });

  it.each([
    ['reports a failed registration while a machine has yet to install', {}, 1],
    ['does not keep a running cluster waiting for the factory', { healthyAt: new Date(0) }, 0],
  ])('%s', (_name, history, waiting) => {
    const now = new Date(0);
    const rows = rowsWith({ [KEY]: { failure: { at: now, message: 'down' } } }, [
      aMachineRow('m', { history }),
    ]);
    const snapshot = { unregistered: unregistered(rows, FACTORY), now } as unknown as ClusterSnapshot;
    expect(planSchematics(snapshot).waiting).toHaveLength(waiting);
    expect(withImages(rows, FACTORY).sets[0]).not.toHaveProperty('awaitsImage');
  });
});

describe('the overlay of a board', () => {
  const overlay = { image: 'siderolabs/sbc-raspberrypi', name: 'rpi_generic' };
  const history = { schematicId: 'own', overlay };
  const imageOf = (systemExtensions: string[] | undefined, own: MachineHistory): WantedImage => {
    const workers = [{ ...A_SPEC.controlPlane, name: 'boards', role: 'worker' as const, systemExtensions }];
    const cluster = aClusterRow({ spec: { ...A_SPEC, workers } });
    return wantedImage(cluster, undefined, 'boards', { id: 'm', history: own });
  };

  it('asks for no other image if the template lists no extensions', () => {
    expect(imageOf(undefined, history)).toEqual({});
  });

  it('stays in an image without extensions, whose hash is the ID at the public factory', () => {
    const reordered = { overlay: { name: overlay.name, image: overlay.image } };
    expect(imageOf([], history).key).toBe('ee21ef4a5ef808a9b7484cc0dda0f25075021691c8c09a276591eedb638ea1f9');
    expect(imageOf([], reordered)).toEqual(imageOf([], history));
  });

  it.each([
    [undefined, overlay],
    ['', overlay],
    ['other', undefined],
  ])('after a probe that finds the schematic %j and no overlay, it is %j', (schematicId, expected) => {
    const facts = { contact: 'configured', ...(schematicId !== undefined && { schematicId }) } as const;
    expect(remember({ history }, facts, 'worker', new Date(0)).overlay).toEqual(expected);
  });
});

describe('if the template names no image, a machine', () => {
  const blocked = { schematicId: 'bad', isBootBlocked: true } as const;

  it.each<[string, MachineHistory, string | undefined, string | undefined]>([
    ['that is booting keeps its own', { schematicId: 'bad', bootedSchematicId: 'own' }, 'bad', undefined],
    [
      'that cannot boot a new one returns to its last',
      { ...blocked, bootedSchematicId: 'own' },
      undefined,
      'own',
    ],
    [
      'that had stock Talos returns to the plain one',
      { ...blocked, bootedSchematicId: '' },
      undefined,
      PLAIN_SCHEMATIC,
    ],
    ['that once booted the blocked one keeps it', { ...blocked, bootedSchematicId: 'bad' }, 'bad', undefined],
    [
      'with an image that no Image Factory built keeps it',
      { ...blocked, schematicId: '', bootedSchematicId: '' },
      undefined,
      undefined,
    ],
    [
      "that never booted the template's image gets the plain one",
      { ...blocked, bootedSchematicId: 'bad', awaitsFirstBoot: true },
      'bad',
      PLAIN_SCHEMATIC,
    ],
    ['that release 0.6.0 left waiting keeps it', { ...blocked, milestones: ['booting'] }, 'bad', undefined],
    [
      "that never booted its provider's own image keeps it",
      { ...blocked, bootedSchematicId: 'bad', awaitsFirstBoot: true },
      undefined,
      undefined,
    ],
  ])('%s', (_, history, requestedSchematic, wanted) => {
    const machine = { id: 'm', history, ...(requestedSchematic !== undefined && { requestedSchematic }) };
    expect(wantedImage(aClusterRow({}), undefined, A_SPEC.controlPlane.name, machine).wanted).toBe(wanted);
  });

  it('that cannot boot the installer of a patch keeps it', () => {
    const patches = [{ name: 'image', content: 'machine: {install: {image: registry.test/installer}}' }];
    const cluster = aClusterRow({ spec: { ...A_SPEC, patches } });
    const machine = { id: 'm', history: { ...blocked, bootedSchematicId: PLAIN_SCHEMATIC } };
    expect(wantedImage(cluster, undefined, A_SPEC.controlPlane.name, machine)).toEqual({});
  });
});
