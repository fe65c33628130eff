import { A_SPEC } from '../../../../test/support/a-cluster';
import type { ClusterSnapshot } from '../../../domain/planner/model/cluster-snapshot';
import { planSchematics } from '../../../domain/planner/provision/plan-schematics';
import { PLAIN_SCHEMATIC } from '../../../domain/schematic/schematic';
import type { ClusterRows } from '../cluster-rows';
import { outdatedSchematics, unregistered, withImages } from './wanted-image';

const FACTORY = 'factory.test';
const KEY = `${FACTORY} ${PLAIN_SCHEMATIC}`;

const rowsWith = (schematics: object, machines: object[] = []): ClusterRows =>
  ({
    cluster: { spec: A_SPEC, schematics },
    sets: [{ id: 's', name: A_SPEC.controlPlane.name, replicas: 1 }],
    machines,
  }) as unknown as ClusterRows;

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
    const rows = rowsWith({ [KEY]: { failure: { at: now, message: 'down' } } }, [{ setId: 's', history }]);
    const snapshot = { unregistered: unregistered(rows, FACTORY), now } as unknown as ClusterSnapshot;
    expect(planSchematics(snapshot).waiting).toHaveLength(waiting);
    expect(withImages(rows, FACTORY).sets[0]).not.toHaveProperty('awaitsImage');
  });
});
