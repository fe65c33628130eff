/** Turns the OpenAPI document into Markdown pages: an index, and one page for each tag. */
import { API_REFERENCE } from '../paths';
import {
  exampleOf,
  fieldsOf,
  placeholderOf,
  plainText,
  tableOf,
  typeOf,
  type Field,
} from './describe-schema';
import { nameOfRef, type OpenApi, type Operation, type Schema } from './openapi';

interface Endpoint extends Operation {
  readonly method: string;
  readonly path: string;
}

const PREFIX = '/api/v1';
/** The index describes these once. */
const COMMON_HEADERS = ['X-Request-Id', 'Idempotency-Key'];

const INTRODUCTION = `Paths begin with \`${PREFIX}\`, and a request needs \`Authorization: Bearer TOKEN\` unless its operation says otherwise. Errors are [problem documents](docs/reference/problems.md) with a stable \`code\`. Any request may have an \`X-Request-Id\`, and a \`POST\` with a token may have an \`Idempotency-Key\`.

[Use the REST API](docs/how-to/api.md) explains watches, pages and repeated requests, and [Put your portal in front](docs/how-to/portal.md) leads from a new customer to a bill. For a client generator, download <a href="${PREFIX}/openapi.json">the OpenAPI document</a>.`;

const pageOf = (tag: string): string => `${API_REFERENCE}/${tag.toLowerCase().replaceAll(' ', '-')}`;

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Turns `createTenant` into "Create tenant". */
function titleOf({ operationId }: Endpoint): string {
  const words = operationId
    .replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    .replaceAll(/\b(api|ca|cli|i)\b/g, (word) => word.toUpperCase())
    .replaceAll(/\b(kubernetes|talos)\b/g, capitalized);
  return capitalized(words);
}

const endpointsOf = ({ paths }: OpenApi, tag: string): Endpoint[] =>
  Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods)
      .filter(([, { tags }]) => tags.includes(tag))
      .map(([method, operation]) => ({ ...operation, method: method.toUpperCase(), path })),
  );

const requestLine = ({ method, path }: Endpoint): string => `\`${method} ${path.slice(PREFIX.length)}\``;
const bodyOf = ({ requestBody }: Endpoint): Schema | undefined =>
  requestBody?.content?.['application/json']?.schema;
const successesOf = ({ responses }: Endpoint): [string, Operation['responses'][string]][] =>
  Object.entries(responses).filter(([status]) => status !== 'default');

function indexPage(document: OpenApi): string[] {
  const sections = document.tags.flatMap(({ name }) => {
    const rows = endpointsOf(document, name).map((endpoint) => {
      const anchor = titleOf(endpoint).toLowerCase().replaceAll(' ', '-');
      return `| [${plainText(endpoint.summary)}](${pageOf(name)}#${anchor}) | ${requestLine(endpoint)} |`;
    });
    return [`## ${name}`, ['| Operation | Request |', '|-|-|', ...rows].join('\n')];
  });
  return [
    '# API reference',
    `This is version ${plainText(document.info.version)} of the REST API. ${INTRODUCTION}`,
    ...sections,
  ];
}

/** Has the required parameters and fields. If a PUT or PATCH requires no field, it has the first. */
function commandOf(endpoint: Endpoint, document: OpenApi): string {
  const { method, path, parameters } = endpoint;
  const query = parameters
    .filter((one) => one.in === 'query' && one.required)
    .map(({ name, schema }) => `${name}=${String(exampleOf(schema, document, name))}`);
  const url = [path.replaceAll(/\{(\w+)\}/g, (_, name: string) => placeholderOf(name)), query.join('&')]
    .filter(Boolean)
    .join('?');
  const body = bodyOf(endpoint);
  const first = method === 'POST' ? [] : Object.keys(body?.properties ?? {}).slice(0, 1);
  const example = body && exampleOf({ ...body, required: body.required ?? first }, document);
  const lines = [
    `curl${method === 'GET' ? '' : ` -X ${method}`} "$QUORATE_URL${url}"`,
    ...(endpoint['x-roles'] === undefined ? [] : ['-H "Authorization: Bearer $TOKEN"']),
    ...(body === undefined ? [] : ["-H 'Content-Type: application/json'", `-d '${JSON.stringify(example)}'`]),
  ];
  return `\`\`\`sh\n${lines.join(' \\\n  ')}\n\`\`\``;
}

function parametersOf({ parameters }: Endpoint, where: 'query' | 'header'): Field[] {
  return parameters
    .filter((one) => one.in === where && !COMMON_HEADERS.includes(one.name))
    .map(({ name, schema, required, description = schema.description }) => ({
      name,
      schema: { ...schema, ...(description !== undefined && { description }) },
      isRequired: required,
    }));
}

function responsesOf(endpoint: Endpoint): string[] {
  return successesOf(endpoint).flatMap(([status, { content = {} }]) => {
    const label = status === '2XX' ? '200, for a dry run' : status;
    const [mediaType, { schema = {} } = {}] = Object.entries(content)[0] ?? [];
    const what = mediaType === 'application/json' ? typeOf(schema) : (mediaType ?? 'no body');
    return [`**Response ${label}:** ${what}`, tableOf('Response field', fieldsOf(schema), false)];
  });
}

function operationSection(endpoint: Endpoint, document: OpenApi): string[] {
  const { summary, description = '', 'x-roles': roles } = endpoint;
  return [
    `## ${titleOf(endpoint)}`,
    requestLine(endpoint),
    plainText(`${summary}. ${description}`),
    roles === undefined ? 'It needs no API token.' : `**[Roles](../docs/roles.md):** ${roles}`,
    commandOf(endpoint, document),
    tableOf('Query parameter', parametersOf(endpoint, 'query'), true),
    tableOf('Header', parametersOf(endpoint, 'header'), true),
    tableOf('Request field', fieldsOf(bodyOf(endpoint) ?? {}), true),
    ...responsesOf(endpoint),
  ];
}

/** The named schemas that these endpoints refer to, also by way of others. */
function namedSchemas(endpoints: readonly Endpoint[], { components }: OpenApi): string[] {
  const refsIn = (value: unknown): string[] =>
    [...JSON.stringify(value).matchAll(/"\$ref":"([^"]+)"/g)].map(([, ref = '']) => nameOfRef(ref));
  const names = new Set(endpoints.flatMap((one) => refsIn([one.requestBody, successesOf(one)])));
  // The loop also visits the names that it adds.
  for (const name of names) {
    refsIn(components.schemas[name]).forEach((inner) => names.add(inner));
  }
  return [...names].sort();
}

function tagPage(document: OpenApi, tag: string): string[] {
  const endpoints = endpointsOf(document, tag);
  const objects = namedSchemas(endpoints, document).flatMap((name) => {
    const schema = document.components.schemas[name] ?? {};
    const fields = tableOf('Field', fieldsOf(schema), false);
    return [`### ${name} object`, plainText(schema.description ?? ''), fields || typeOf(schema)];
  });
  return [
    `# ${tag} API`,
    `Part of the [API reference](../${API_REFERENCE}). In the examples, replace the words in capitals.`,
    ...endpoints.flatMap((endpoint) => operationSection(endpoint, document)),
    ...(objects.length > 0 ? ['## Objects', ...objects] : []),
  ];
}

/** The Markdown of each page by its path, which is `api` for the index and such as `api/tenancy` for a tag. */
export function referencePages(document: OpenApi): Map<string, string> {
  const markdownOf = (blocks: readonly string[]): string => blocks.filter(Boolean).join('\n\n');
  return new Map([
    [API_REFERENCE, markdownOf(indexPage(document))],
    ...document.tags.map(({ name }): [string, string] => [pageOf(name), markdownOf(tagPage(document, name))]),
  ]);
}
