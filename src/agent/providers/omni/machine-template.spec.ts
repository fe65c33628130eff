import { readdirSync } from 'node:fs';
import path from 'node:path';
import { MachineTemplate, type TemplateInput } from './machine-template';

const GIB = 1024 ** 3;
const EXAMPLES = path.resolve(__dirname, '../../../../deploy/omni');
const SCHEMA = JSON.stringify({
  type: 'object',
  properties: {
    cores: { type: 'integer' },
    memory: { type: 'integer', minimum: 2048 },
    pool: { type: 'string' },
  },
  required: ['cores'],
});
const request = (cpus: number, controlPlane = false): TemplateInput => ({
  name: 'shop-1',
  talosVersion: 'v1.13.9',
  shape: { cpus, memoryBytes: 4 * GIB, diskBytes: 20 * GIB },
  controlPlane,
});

test("placeholders keep their type, and a role's data overrides the common data", () => {
  const template = new MachineTemplate(`
data: { cores: '\${cpus}', memory: '\${memoryMiB}', pool: all, tags: ['talos-\${talosVersion}'] }
controlPlane: { pool: fast }`);
  const common = { cores: 2, memory: 4096, tags: ['talos-1.13.9'] };
  expect(template.render(request(2), SCHEMA)).toEqual({ ...common, pool: 'all' });
  expect(template.render(request(2, true), SCHEMA)).toEqual({ ...common, pool: 'fast' });
  expect(template.check(SCHEMA)).toEqual([expect.stringContaining('has no field tags')]);
});

test('a machine gets the first size that fits, and an error names the size to add', () => {
  const template = new MachineTemplate(`sizes:
  - { cpus: 2, memoryGiB: 4, diskGiB: 40, data: { cores: 2 } }
  - { cpus: 8, memoryGiB: 4, diskGiB: 40, data: { cores: 8 } }`);
  expect([1, 3].map((cpus) => template.render(request(cpus), SCHEMA))).toEqual([{ cores: 2 }, { cores: 8 }]);
  expect(() => template.render(request(9), SCHEMA)).toThrow('add a size with 9 CPUs, 4 GiB of memory');
});

test.each([
  ['data: { cores: "${cpu}" }', /unknown placeholder \$\{cpu\}; use one of cpus/],
  ['data: {}\n---\nworker: {}', /line 3: the template must be one YAML document/],
  ['date: {}', /Unrecognized key: "date"/],
  ['data: { password: [hunter2', /^(?!.*hunter2)OMNI_TEMPLATE_FILE: .*line 1/s],
])('the template %s is refused when it is read', (text, message) => {
  expect(() => new MachineTemplate(text)).toThrow(message);
});

const SHARED = 'data:\n  cores: ${cpus}\ncontrolPlane: &network\n  vlan: 30\nworker:\n  <<: *network\n';

test.each([
  ['a merge key', SHARED],
  ['a final ---', `${SHARED}---\n`],
  ['CR line ends', SHARED.replaceAll('\n', '\r')],
  ['a byte order mark', `\ufeff${SHARED}`],
  [
    'sections whose fields are commented out',
    'data: { cores: 2, vlan: 30 }\nworker:\n  # vlan: 40\nsizes:\n',
  ],
])('a template with %s gives a worker its VLAN', (_, text) => {
  expect(new MachineTemplate(text).render(request(2), SCHEMA)).toEqual({ cores: 2, vlan: 30 });
});

test('a no-break space in the indentation is refused with its line', () => {
  expect(() => new MachineTemplate('data:\n  cores: 2\n\u00a0 vlan: 30\n')).toThrow(
    /line 3: .*non-breaking space/,
  );
});

test.each([
  ['data: { memory: 4096 }', 'cores'],
  [
    '{ data: { cores: 1 }, worker: { memory: "${memoryGiB}" } }',
    "worker does not match the provider's schema: memory",
  ],
])("the template %s fails the check against the provider's schema", (text, message) => {
  expect(() => new MachineTemplate(text).check(SCHEMA)).toThrow(message);
});

test('a provider without a schema gets its data, with a warning', () => {
  const template = new MachineTemplate('data: { cores: 1 }');
  expect(template.check('')).toEqual([expect.stringContaining('schema cannot be read')]);
});

test('the shipped examples render a machine of the built-in size m', () => {
  const files = readdirSync(EXAMPLES).filter((file) => file.endsWith('.yaml'));
  const rendered = files.map((file) =>
    MachineTemplate.read(path.join(EXAMPLES, file)).render(request(2), ''),
  );
  expect(rendered).toMatchObject([
    { server_type: 'cx23' },
    { cores: 2, memory: 4096, disk_size: 20 },
    { cpu: 2, memory: 4096, disk_size: 20 },
  ]);
});
