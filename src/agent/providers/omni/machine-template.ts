/** The operator's template, which turns a machine request into the data that the provider expects. */
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { findInvisible } from '../../../domain/yaml/find-invisible';
import { readYaml } from '../../../domain/yaml/read-yaml';
import { Report } from '../../../domain/yaml/report';
import { toPlainValue } from '../../../domain/yaml/to-plain-value';
import { isNull } from '../../../domain/yaml/yaml-tree';
import { ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';

const MIB = 1024 ** 2;
const GIB = 1024 ** 3;
const PLACEHOLDER = /\$\{([^}]*)\}/g;

export type TemplateInput = Pick<WorkRequest, 'name' | 'shape' | 'talosVersion' | 'controlPlane'>;
type Data = Record<string, unknown>;

const Fields = z.record(z.string(), z.unknown());
/** A section whose fields are all commented out is null. */
const Section = Fields.nullish().transform((fields) => fields ?? {});
const Size = z.strictObject({
  cpus: z.int().positive(),
  memoryGiB: z.number().positive(),
  diskGiB: z.number().positive(),
  data: Fields,
});
const Template = z.strictObject({
  data: Section,
  controlPlane: Section,
  worker: Section,
  sizes: z.preprocess((sizes) => sizes ?? undefined, z.array(Size).min(1).optional()),
  idsAreNeverReused: z.boolean().default(false),
});

/** Without `sizes`, the template is checked with the shape of the built-in size m. */
const SAMPLE = { cpus: 2, memoryGiB: 4, diskGiB: 20 };

const valuesOf = ({ name, shape, talosVersion }: TemplateInput): Map<string, string | number> =>
  new Map(
    Object.entries({
      cpus: shape.cpus,
      memoryMiB: Math.ceil(shape.memoryBytes / MIB),
      memoryGiB: Math.ceil(shape.memoryBytes / GIB),
      diskGiB: Math.ceil(shape.diskBytes / GIB),
      talosVersion: talosVersion.replace(/^v/, ''),
      name,
    }),
  );

const invalid = (message: string): ProviderError =>
  new ProviderError('INVALID_CONFIG', `OMNI_TEMPLATE_FILE: ${message}`);

const describeIssues = ({ issues }: z.ZodError): string =>
  issues.map(({ path, message }) => [path.join('.'), message].filter(Boolean).join(': ')).join('; ');

const describeFault = ({ line = 1, reason, remedy }: Report['violations'][number]): string =>
  `line ${line}: ${reason} ${remedy}`;

export class MachineTemplate {
  private readonly template: z.output<typeof Template>;

  /** @throws ProviderError if the text is not a template. */
  constructor(text: string) {
    const { data, error } = Template.safeParse(parseYaml(text));
    if (error !== undefined) {
      const [hidden] = findInvisible(text, '');
      throw invalid(
        hidden ? describeFault(hidden) : `${describeIssues(error)}. See docs/how-to/omni-providers.md.`,
      );
    }
    this.template = data;
    this.samples().forEach((sample) => fill(data, valuesOf(sample)));
  }

  static read(file: string): MachineTemplate {
    let text: string;
    try {
      text = readFileSync(file, 'utf8');
    } catch (error) {
      throw invalid(messageOf(error));
    }
    return new MachineTemplate(text);
  }

  /** Whether the infrastructure never gives a deleted VM's ID to another, so that a deletion cannot hit the wrong one. */
  get idsAreNeverReused(): boolean {
    return this.template.idsAreNeverReused;
  }

  /** @throws ProviderError if no size fits, or the result does not match the provider's JSON Schema. */
  render(request: TemplateInput, schema: string): Data {
    const { data, controlPlane, worker } = this.template;
    const ofRole = request.controlPlane === true ? controlPlane : worker;
    const rendered = fill({ ...data, ...ofRole, ...this.sizeFor(request) }, valuesOf(request)) as Data;
    const error = readSchema(schema)?.safeParse(rendered).error;
    if (error !== undefined) {
      const role = request.controlPlane === true ? 'control-plane machine' : 'worker';
      throw invalid(`the data for a ${role} does not match the provider's schema: ${describeIssues(error)}`);
    }
    return rendered;
  }

  /**
   * Renders both roles in every size, and throws as `render` does. Returns warnings: providers accept fields that their
   * schemas omit, so an unknown field is not an error.
   */
  check(schema: string): string[] {
    const fields = new Set(this.samples().flatMap((sample) => Object.keys(this.render(sample, schema))));
    const type = readSchema(schema);
    if (!(type instanceof z.ZodObject)) {
      return ["the provider's schema cannot be read, so the template may not be checked"];
    }
    return [...fields]
      .filter((field) => !Object.hasOwn(type.shape, field))
      .map(
        (field) => `the provider's schema has no field ${field}; check its spelling in OMNI_TEMPLATE_FILE`,
      );
  }

  private sizeFor({ shape }: TemplateInput): Data {
    const { sizes } = this.template;
    const memoryGiB = shape.memoryBytes / GIB;
    const diskGiB = shape.diskBytes / GIB;
    const size = sizes?.find(
      (one) => one.cpus >= shape.cpus && one.memoryGiB >= memoryGiB && one.diskGiB >= diskGiB,
    );
    if (sizes !== undefined && size === undefined) {
      throw invalid(
        `add a size with ${shape.cpus} CPUs, ${memoryGiB} GiB of memory and a disk of ${diskGiB} GiB`,
      );
    }
    return size?.data ?? {};
  }

  private samples(): TemplateInput[] {
    return (this.template.sizes ?? [SAMPLE]).flatMap(({ cpus, memoryGiB, diskGiB }) =>
      [true, false].map((controlPlane) => ({
        name: 'sample',
        talosVersion: '1.13.0',
        shape: { cpus, memoryBytes: memoryGiB * GIB, diskBytes: diskGiB * GIB },
        controlPlane,
      })),
    );
  }
}

function parseYaml(text: string): unknown {
  const report = new Report();
  const [document, second] = readYaml({ text, file: '' }, report).filter((one) => !isNull(one));
  const [fault] = report.violations;
  if (fault !== undefined) {
    throw invalid(describeFault(findInvisible(text, '')[0] ?? fault));
  }
  if (second !== undefined) {
    throw invalid(
      `line ${second.at.line}: the template must be one YAML document. Remove the --- before this line.`,
    );
  }
  return document && toPlainValue(document);
}

function readSchema(schema: string): z.ZodType | undefined {
  try {
    return z.fromJSONSchema(JSON.parse(schema) as z.core.JSONSchema.JSONSchema);
  } catch {
    return undefined;
  }
}

/** A string that is only a placeholder takes the type of its value. */
function fill(node: unknown, values: ReadonlyMap<string, string | number>): unknown {
  if (typeof node === 'string') {
    const text = node.replace(PLACEHOLDER, (placeholder, name: string) => {
      if (!values.has(name)) {
        throw invalid(`unknown placeholder ${placeholder}; use one of ${[...values.keys()].join(', ')}`);
      }
      return String(values.get(name));
    });
    return values.get(/^\$\{(\w+)\}$/.exec(node)?.[1] ?? '') ?? text;
  }
  if (Array.isArray(node)) {
    return node.map((item) => fill(item, values));
  }
  return typeof node === 'object' && node !== null
    ? Object.fromEntries(Object.entries(node).map(([key, value]) => [key, fill(value, values)]))
    : node;
}
