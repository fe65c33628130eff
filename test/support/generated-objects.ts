/** Kubernetes objects that load an API server as add-ons and applications do. Only Secrets differ between runs. */
import { randomBytes } from 'node:crypto';

/** Most of a CRD's memory depends on the number of its fields. These make about 120 kB of JSON. */
const SECTIONS = 25;
const FIELDS_PER_SECTION = 20;
const SENTENCE = 'This field configures one part of the workload, and has a default if it is left out. ';

export const groupOf = (index: number): string => `addon${Math.floor(index / 10)}.example.com`;

function schemaOf(index: number): object {
  const fieldOf = (section: number, field: number): [string, object] => [
    `field${field}`,
    {
      type: ['string', 'integer', 'boolean'][field % 3],
      description: `${index}.${section}.${field}: ${SENTENCE.repeat(2)}`,
    },
  ];
  const sections = Array.from({ length: SECTIONS }, (_, section): [string, object] => {
    const own = Array.from({ length: FIELDS_PER_SECTION }, (_field, field) => fieldOf(section, field));
    return [`section${section}`, { type: 'object', properties: Object.fromEntries(own) }];
  });
  const spec = { type: 'object', properties: Object.fromEntries(sections) };
  return { type: 'object', properties: { spec } };
}

export const generatedCrd = (index: number): object => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `kind${index}s.${groupOf(index)}` },
  spec: {
    group: groupOf(index),
    scope: 'Namespaced',
    names: { plural: `kind${index}s`, kind: `Kind${index}` },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schemaOf(index) } }],
  },
});

/** Its scheduling gate keeps it pending, so it needs no Node. */
export function generatedPod(index: number): object {
  const probe = { httpGet: { path: '/healthz', port: 8080 } };
  const containerOf = (name: string): object => ({
    name,
    image: `registry.example.com/shop/${name}:1.2.3`,
    env: Array.from({ length: 10 }, (_, n) => ({ name: `SETTING_${n}`, value: `value-${index}-${n}` })),
    ports: [{ containerPort: 8080 }],
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '256Mi' } },
    livenessProbe: probe,
    readinessProbe: probe,
  });
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `web-${index}`, labels: { app: `web-${index % 50}`, team: 'shop' } },
    spec: {
      schedulingGates: [{ name: 'example.com/held' }],
      containers: [containerOf('web'), containerOf('sidecar')],
    },
  };
}

export const generatedSecret = (index: number, bytes: number): object => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: `release-${index}` },
  data: { release: randomBytes(bytes).toString('base64') },
});
