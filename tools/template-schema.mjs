// Writes the JSON Schema of templates from the parser's field tables; --check only compares.
import fs from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const fields = require('../dist/domain/templates/template-fields.js');
const { FEATURE_NAMES, FEATURES, keyOfFeature } = require('../dist/domain/templates/feature-table.js');
const { POOL_ROWS } = require('../dist/domain/templates/pool-table.js');
const { BUILT_IN_TIERS } = require('../dist/domain/sizes/size-tiers.js');
const { DOCUMENT_KINDS, shapeAt } = require('../dist/domain/machine-config/schema/document-fields.js');

/** @type {(type: string | string[], description?: string) => object} */
const typed = (type, description) => ({ type, description });
/** @type {(items: object, description?: string) => object} */
const list = (items, description) => ({ type: ['array', 'null'], items, description });
/** @type {(properties: object, required?: string[]) => object} */
const object = (properties, required) => ({
  type: 'object',
  properties,
  required,
  additionalProperties: false,
});
/** @type {(name: string) => object} */
const ref = (name) => ({ $ref: `#/definitions/${name}` });

/**
 * Fails if the parser has a field that is not described here.
 * @param {{keys: string[]}} known
 * @param {Record<string, object>} described
 * @param {string[]} [required]
 */
function fromTable({ keys }, described, required) {
  const missing = keys.filter((key) => !(key in described));
  if (missing.length > 0) throw new Error(`describe ${missing.join(', ')} in tools/template-schema.mjs`);
  return object(Object.fromEntries(keys.map((key) => [key, described[key]])), required);
}

/** Completes the names of config fields. It has no types, because any value can be `$patch: delete`. */
function completion(shape) {
  if (shape.kind === 'fields')
    return {
      properties: Object.fromEntries([...shape.fields].map(([key, inner]) => [key, completion(inner)])),
    };
  if (shape.of?.kind === 'fields')
    return { [shape.kind === 'list' ? 'items' : 'additionalProperties']: completion(shape.of) };
  return shape.kind === 'one-of' ? { examples: shape.words } : {};
}

const text = typed('string');
const uuid = { type: 'string', pattern: '^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$' };
const content = typed(['object', 'array', 'string'], 'YAML, or a string of YAML. Excludes file.');
const file = typed('string', 'Path from the template or from the root of its Git repository.');
const metadata = { labels: typed(['object', 'null']), annotations: typed(['object', 'null']) };
const entry = { name: text, idOverride: text, file, ...metadata };

const features = {
  ...Object.fromEntries(FEATURE_NAMES.map((name) => [keyOfFeature(name), FEATURES[name].schema])),
  managedControlPlanes: typed('object', 'Deprecated: use managed in the ControlPlane document.'),
};

const described = {
  ...metadata,
  name: { type: 'string', pattern: '^[A-Za-z0-9_-]{1,63}$' },
  talos: object(
    { version: typed('string', 'Such as v1.13.9, or v1.13 to get patch releases automatically.') },
    ['version'],
  ),
  kubernetes: object(
    {
      version: typed('string', 'Such as v1.36.2, or v1.36 to get patch releases automatically.'),
      manifests: list(
        object({ name: text, mode: { enum: ['full', 'one-time'] }, file, inline: content }, ['mode']),
      ),
      healthchecks: list(
        object({ ...entry, job: content, interval: text }),
        'Jobs that must succeed before each machine is upgraded or rebooted.',
      ),
    },
    ['version'],
  ),
  ttl: typed('string', 'A lifetime from 1m to 365d, such as 4h, after which the cluster is deleted.'),
  features: fromTable(fields.FEATURE_FIELDS, features),
  upgradeOrder: {
    enum: ['early', 'normal', 'late'],
    description: "The platform's upgrades reach a tenant's clusters in this order; normal by default.",
  },
  maintenanceWindow: fromTable(
    fields.WINDOW_FIELDS,
    {
      days: list(
        { ...text, examples: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] },
        'Every day by default.',
      ),
      start: typed(['string', 'integer'], 'The local time, such as "02:00".'),
      timeZone: typed('string', 'An IANA time zone, such as Europe/Berlin. Not an abbreviation such as BST.'),
      duration: typed('string', '1h to 24h; 4h by default.'),
      excludedDates: list(text, 'Local dates without maintenance, such as 2027-12-24.'),
    },
    ['start', 'timeZone'],
  ),
  patches: list(ref('patch'), 'Talos config patches, applied in order.'),
  systemExtensions: list(text, 'Such as siderolabs/iscsi-tools.'),
  kernelArgs: list(text),
  managed: fromTable(
    fields.MANAGED_FIELDS,
    {
      enabled: typed('boolean', 'The platform runs the control plane.'),
      provider: text,
      size: {
        ...typed('string', 'One of the sizes that quorate options lists.'),
        examples: BUILT_IN_TIERS.map(({ name }) => name),
      },
    },
    ['enabled'],
  ),
  machines: list(uuid, 'Machine UUIDs. Excludes machineClass.'),
  machineClass: {
    oneOf: [
      object({ name: text, size: typed(['integer', 'string'], 'A count, or unlimited.') }, ['name', 'size']),
      object(
        {
          name: text,
          autoscale: {
            ...object(
              { min: typed('integer', 'The fewest workers.'), max: typed('integer', 'The most workers.') },
              ['min', 'max'],
            ),
            description: 'Scales a worker pool of a managed cluster with its pods.',
          },
        },
        ['name', 'autoscale'],
      ),
    ],
  },
  bootstrapSpec: object({ clusterUUID: text, snapshot: text }, ['clusterUUID', 'snapshot']),
  ...Object.fromEntries(POOL_ROWS.map(({ key, schema }) => [key, schema])),
  locked: typed('boolean', 'Holds back upgrades and config changes.'),
  install: object({ disk: text, diskSelector: typed('string', 'A CEL expression over one disk.') }),
};

const inline = {
  ...content,
  properties: { ...completion(shapeAt('', [])).properties, kind: { examples: DOCUMENT_KINDS } },
};
const schema = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'A document of a Quorate cluster template',
  anyOf: [
    fromTable(fields.CLUSTER_FIELDS, { ...described, kind: { const: 'Cluster' } }, [
      'kind',
      'name',
      'talos',
      'kubernetes',
    ]),
    fromTable(fields.CONTROL_PLANE_FIELDS, { ...described, kind: { const: 'ControlPlane' } }, ['kind']),
    fromTable(fields.WORKERS_FIELDS, { ...described, kind: { const: 'Workers' } }, ['kind']),
    fromTable(fields.MACHINE_FIELDS, { ...described, kind: { const: 'Machine' }, name: uuid }, [
      'kind',
      'name',
    ]),
  ],
  definitions: {
    patch: fromTable(fields.PATCH_FIELDS, { ...entry, inline }),
    strategy: object({
      type: { enum: ['Rolling', 'Unset'] },
      rolling: object({ maxParallelism: { type: 'integer', minimum: 1 } }),
    }),
  },
};

const target = new URL('../docs/reference/template.schema.json', import.meta.url);
const json = `${JSON.stringify(schema, null, 2)}\n`;
if (!process.argv.includes('--check')) {
  fs.writeFileSync(target, json);
} else if (fs.readFileSync(target, 'utf8') !== json) {
  process.stderr.write('docs/reference/template.schema.json is out of date: run npm run generate\n');
  process.exit(1);
}
