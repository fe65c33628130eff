/** Builds the OpenAPI 3.1 document from the route declarations, which also validate requests. */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { findAccessRow, type AccessKey } from '../../domain/access/access-matrix';
import { ROLES } from '../../domain/access/roles';
import { API_PREFIX, type RouteDeclaration } from './route';
import { Problem } from './problem';

type Json = Record<string, unknown>;

export function describeApi(routes: readonly RouteDeclaration[], version: string): Json {
  const schemas = new SchemaRegistry();
  const problem = schemas.refer(Problem, 'output');
  const paths: Record<string, Json> = {};
  for (const route of [...routes].sort((a, b) => (a.path < b.path ? -1 : 1))) {
    const item = (paths[`/${API_PREFIX}/${route.path}`] ??= {});
    item[route.method.toLowerCase()] = describeRoute(route, schemas, problem);
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Quorate',
      version,
      description: 'Managed Talos control planes for many tenants.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    security: [{ token: [] }],
    tags: [...new Set(routes.map((route) => route.tag))].sort().map((name) => ({ name })),
    paths,
    components: {
      securitySchemes: {
        token: {
          type: 'http',
          scheme: 'bearer',
          description: 'An API token of a tenant or of the platform.',
        },
      },
      schemas: schemas.all(),
    },
  };
}

function describeRoute(route: RouteDeclaration, schemas: SchemaRegistry, problem: Json): Json {
  const { id, tag, summary, description, body, access } = route;
  return {
    operationId: id,
    tags: [tag],
    summary,
    ...(description === undefined ? {} : { description }),
    ...(access === 'public' ? { security: [] } : { 'x-access': access, 'x-roles': rolesOf(access) }),
    parameters: parameters(route),
    ...(body === undefined
      ? {}
      : {
          requestBody: {
            // A missing body is read as an empty one. Only a PUT, which replaces its object, should never omit it.
            required: route.method === 'PUT' || !body.safeParse({}).success,
            content: { 'application/json': { schema: schemas.refer(body, 'input') } },
          },
        }),
    responses: responses(route, schemas, problem),
  };
}

/** The roles that the route admits. Its handler may refuse some of them for a given object. */
function rolesOf(access: AccessKey): string {
  const row = findAccessRow(access);
  return ROLES.filter((role) => (row?.reach[role] ?? row?.managed?.[role]) !== undefined).join(', ');
}

function responses(route: RouteDeclaration, schemas: SchemaRegistry, problem: Json): Json {
  const { status, response, alternatives = {}, contentType = 'application/json' } = route;
  const described = (schema: z.ZodType | undefined): Json => ({
    description: 'Success.',
    headers: { 'X-Request-Id': { schema: { type: 'string' } } },
    ...(schema === undefined
      ? {}
      : { content: { [contentType]: { schema: schemas.refer(schema, 'output') } } }),
  });
  // Generators type a call by its lowest status. A dry run's 200 must not hide the 202 of the request itself.
  const others = Object.entries(alternatives).map(([code, schema]) =>
    status === 202 && code === '200'
      ? ['2XX', { ...described(schema), description: 'The result of a dry run, with the status 200.' }]
      : [code, described(schema)],
  );
  return {
    ...(Object.fromEntries(others) as Json),
    [status]: described(response),
    default: { description: 'Refused.', content: { 'application/problem+json': { schema: problem } } },
  };
}

function parameters(route: RouteDeclaration): Json[] {
  const headers = [
    ...(route.method === 'POST' && route.access !== 'public'
      ? [header('Idempotency-Key', 'Requests with the same key and body take effect once within 24 hours.')]
      : []),
    ...(route.etag === true ? [header('If-Match', 'The ETag of the version that was read.')] : []),
    ...Object.entries(route.headers ?? {}).map(([name, description]) => header(name, description)),
    header('X-Request-Id', 'Included in the response, logs and errors: 8 to 64 of A-Z a-z 0-9 . _ and -.'),
  ];
  return [...partParameters('path', route.params), ...partParameters('query', route.query), ...headers];
}

const header = (name: string, description: string): Json => ({
  in: 'header',
  name,
  description,
  required: false,
  schema: { type: 'string' },
});

function partParameters(where: 'path' | 'query', schema: z.ZodObject | undefined): Json[] {
  if (schema === undefined) {
    return [];
  }
  const { properties = {}, required = [] } = toJson(schema, 'input') as {
    properties?: Record<string, Json>;
    required?: string[];
  };
  return Object.entries(properties).map(([name, property]) => ({
    in: where,
    name,
    required: required.includes(name),
    schema: property,
  }));
}

function toJson(schema: z.ZodType, io: 'input' | 'output'): Json {
  const options = { io, unrepresentable: 'any', override: dropFormatPattern } as const;
  const { $schema: _dialect, ...json } = z.toJSONSchema(schema, options) as Json;
  return json;
}

/** Generated clients turn these formats into objects, which a pattern for their text then refuses. */
function dropFormatPattern({
  jsonSchema,
}: {
  readonly jsonSchema: { format?: string; pattern?: string };
}): void {
  if (['date-time', 'date', 'uuid'].includes(jsonSchema.format ?? '')) {
    delete jsonSchema.pattern;
  }
}

/** Schemas with an id become components; each is written once. */
class SchemaRegistry {
  private readonly components = new Map<string, Json>();

  refer(schema: z.ZodType, io: 'input' | 'output'): Json {
    const { $defs = {}, ...json } = toJson(schema, io) as Json & { $defs?: Record<string, Json> };
    for (const [name, { id: _id, ...definition }] of Object.entries($defs)) {
      const written = relink(definition);
      const earlier = this.components.get(name);
      if (earlier !== undefined && !isDeepStrictEqual(earlier, written)) {
        throw new Error(`two schemas are called ${name}`);
      }
      this.components.set(name, written);
    }
    return relink(json);
  }

  all(): Json {
    return Object.fromEntries([...this.components].sort(([a], [b]) => (a < b ? -1 : 1)));
  }
}

function relink(json: Json): Json {
  return JSON.parse(JSON.stringify(json).replaceAll('"#/$defs/', '"#/components/schemas/')) as Json;
}
