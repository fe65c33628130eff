import { addWorkers, readField, removeWorkers, workersIn, writeField, type Place } from './template-text';

const TEXT = `# why
kind: Cluster
name: shop # ours
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed:
  enabled: true
---
kind: Workers
machineClass:
  name: small
  size: 2 # enough
`;
const size: Place = { kind: 'ControlPlane', path: ['managed', 'size'] };

describe('template text', () => {
  test.each<[Place, string | undefined]>([
    [{ kind: 'Cluster', path: ['name'] }, 'shop'],
    [{ kind: 'Cluster', path: ['talos', 'version'] }, 'v1.13.9'],
    [{ kind: 'Workers', path: ['machineClass', 'size'] }, '2'],
    [{ kind: 'Workers', index: 1, path: ['machineClass', 'size'] }, undefined],
    [{ kind: 'Cluster', path: ['talos'] }, undefined],
    [size, undefined],
  ])('reads %j as %s', (place, value) => {
    expect(readField(TEXT, place)).toBe(value);
  });

  test('writing a field preserves the rest of the text and its comments', () => {
    const changed = writeField(TEXT, { kind: 'Workers', path: ['machineClass', 'size'] }, 5);
    expect(changed).toBe(TEXT.replace('size: 2 #', 'size: 5 #'));
    expect(writeField(TEXT, { kind: 'Cluster', path: ['name'] }, 'a: b')).toContain('name: "a: b" # ours');
  });

  test('adds a missing field or Workers document', () => {
    expect(readField(writeField(TEXT, size, 'm'), size)).toBe('m');
    expect(workersIn(addWorkers(TEXT, 'pool', 'small', 2))).toEqual([0, 1]);
  });

  test('removing a Workers document leaves the other documents as they were', () => {
    const one = addWorkers(TEXT, 'first', 'small', 1);
    const two = addWorkers(one, 'second', 'small', 2);
    expect(removeWorkers(two, 2)).toBe(one);
    expect(removeWorkers(two, 1)).toBe(addWorkers(TEXT, 'second', 'small', 2));
  });

  test('leaves invalid YAML unchanged', () => {
    expect(writeField('kind: [', size, 'm')).toBe('kind: [');
    expect(readField('', size)).toBeUndefined();
  });
});
