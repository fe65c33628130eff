import {
  addWorkers,
  readField,
  removeWorkers,
  poolNames,
  writeField,
  type Place,
  readList,
  writeList,
} from './template-text';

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
    expect(poolNames(addWorkers(TEXT, 'pool', 'small', 2))).toEqual(['workers', 'pool']);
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

test.each(['', 'features:\n', 'features: {konnectivity: true}\n'])(
  'a list is written and removed in a cluster with %j',
  (features) => {
    const place = { kind: 'Cluster', path: ['features', 'authorizedNetworks'] } as const;
    const written = writeList(`kind: Cluster # mine\n${features}---\nkind: ControlPlane\n`, place, [
      '::/0',
      '192.0.2.7',
    ]);
    expect([readList(written, place), written.includes('# mine')]).toEqual([['::/0', '192.0.2.7'], true]);
    expect(writeList(written, place, [])).not.toContain('authorizedNetworks');
  },
);

test.each(['1.34.3', '01-prod', '1.30', '1e3', '0x1f', '-a', 'null', 'true', '~', '.inf', 'a #b'])(
  'typing %s one character at a time leaves that text in the field',
  (typed) => {
    const place: Place = { kind: 'Cluster', path: ['name'] };
    let text = writeField(TEXT, place, '');
    for (const character of typed.split('')) {
      text = writeField(text, place, (readField(text, place) ?? '') + character);
    }
    expect(readField(text, place)).toBe(typed);
  },
);

test('a version that YAML reads as a number is shown as it is written', () => {
  expect(readField('kind: Cluster\nversion: 1.30\n', { kind: 'Cluster', path: ['version'] })).toBe('1.30');
});

test.each(['talos:\n', 'talos:\n  version:\n'])('a field is written into the empty %j', (talos) => {
  const place: Place = { kind: 'Cluster', path: ['talos', 'version'] };
  expect(readField(writeField(`kind: Cluster\n${talos}name: a\n`, place, 'v1'), place)).toBe('v1');
});

test('a new field leaves a template unchanged if another of its documents is invalid', () => {
  const broken = `${TEXT}---\nkind: [\n`;
  expect(writeField(broken, size, 'm')).toBe(broken);
});

test('a pool keeps a class name that looks like a number', () => {
  expect(addWorkers('', 'pool', '007', 1)).toContain('name: "007"');
});
