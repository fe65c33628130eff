/** One declaration per route drives validation, access, OpenAPI and the isolation test. */
import {
  HttpCode,
  RequestMapping,
  RequestMethod,
  SetMetadata,
  applyDecorators,
  createParamDecorator,
  type ExecutionContext,
} from '@nestjs/common';
import { RouteConfig } from '@nestjs/platform-fastify';
import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import type { AccessKey } from '../../domain/access/access-matrix';
import { WRITER_KINDS, type WriterKind } from '../../domain/templates/writers/writer';
import { parsePart } from './parse-part';
import { requestContext, type RequestContext } from './request-context';

export const API_PREFIX = 'api/v1';
export const ROUTE = 'quorate:route';
const METHODS = {
  GET: RequestMethod.GET,
  POST: RequestMethod.POST,
  PUT: RequestMethod.PUT,
  PATCH: RequestMethod.PATCH,
  DELETE: RequestMethod.DELETE,
} as const;

export interface RouteDeclaration {
  /** The OpenAPI operationId. */
  readonly id: string;
  readonly method: keyof typeof METHODS;
  /** The path under /api/v1 in OpenAPI style, such as `tenants/{tenant}/templates:sync`. */
  readonly path: string;
  readonly tag: string;
  readonly summary: string;
  readonly description?: string;
  /** The row of the access matrix; `public` needs no token. */
  readonly access: AccessKey | 'public';
  /** A public route whose handler checks a credential of its own, and limits the failures. */
  readonly ownCredential?: true;
  readonly params?: z.ZodObject;
  readonly query?: z.ZodObject;
  readonly body?: z.ZodObject;
  readonly status: number;
  /** The response schema; absent if there is no body. */
  readonly response?: z.ZodType;
  /** Other success responses; undefined means no body. */
  readonly alternatives?: Readonly<Record<number, z.ZodType | undefined>>;
  readonly contentType?: string;
  /** The response holds a secret, so it is never compressed or stored in plain text for replays. */
  readonly secret?: boolean;
  /** Only passes on a machine's answer. Report the machine's failure as COMPONENT_UNAVAILABLE, which the alerts ignore. */
  readonly relays?: true;
  /** Returns an ETag and honors If-Match. */
  readonly etag?: boolean;
  readonly headers?: Readonly<Record<string, string>>;
}

const Nothing = z.strictObject({});
type Output<T> = T extends z.ZodType ? z.output<T> : Record<string, never>;
type Part<D, K extends 'params' | 'query' | 'body'> =
  D extends Readonly<Record<K, infer S>> ? Output<S> : Record<string, never>;

/** A controller method's input: the validated request and its caller. */
export interface Call<D> extends RequestContext {
  readonly params: Part<D, 'params'>;
  readonly query: Part<D, 'query'>;
  readonly body: Part<D, 'body'>;
  readonly ifMatch: string | undefined;
  /** The kind of client, if it names one that this release knows. */
  readonly writer: WriterKind | undefined;
}

export type ResponseOf<D> = D extends { readonly response: z.ZodType } ? z.output<D['response']> : undefined;

/** The status is 200 by default, and 204 for a route without a response. */
export function declareRoute<const D extends Omit<RouteDeclaration, 'status'> & { readonly status?: number }>(
  declaration: D,
): D & Pick<RouteDeclaration, 'status'> {
  return { status: declaration.response === undefined ? 204 : 200, ...declaration };
}

/** Fastify writes parameters as `:name` and a literal colon as `::`. In `{name}:verb`, the parameter needs an explicit end. */
export function nestPath(path: string): string {
  const escaped = path.replaceAll(':', '::');
  return `${API_PREFIX}/${escaped.replaceAll(/\{(\w+)\}(?=::)/g, ':$1(^[^:/]+)').replaceAll(/\{(\w+)\}/g, ':$1')}`;
}

export function Route(declaration: RouteDeclaration): MethodDecorator {
  return applyDecorators(
    RequestMapping({ path: nestPath(declaration.path), method: METHODS[declaration.method] }),
    HttpCode(declaration.status),
    SetMetadata(ROUTE, declaration),
    RouteConfig({
      compress: declaration.method === 'GET' && declaration.secret !== true,
      isPublic: declaration.access === 'public',
      relays: declaration.relays === true,
    }),
  );
}

export function routeOf(handler: object): RouteDeclaration | undefined {
  return Reflect.getMetadata(ROUTE, handler) as RouteDeclaration | undefined;
}

/** Injects the validated call. Unknown fields are rejected with their JSON pointer, not dropped. */
export const Checked = createParamDecorator(
  (_data: unknown, context: ExecutionContext): Call<RouteDeclaration> => {
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    const route = routeOf(context.getHandler());
    if (route === undefined) {
      throw new Error('@Checked() needs @Route() on the method');
    }
    return {
      ...requestContext(request),
      params: parsePart('params', route.params ?? Nothing, request.params ?? {}),
      query: parsePart('query', route.query ?? Nothing, request.query ?? {}),
      body: parsePart('body', route.body ?? Nothing, request.body ?? {}),
      ifMatch: request.headers['if-match'],
      writer: WRITER_KINDS.find((kind) => kind === request.headers['x-quorate-writer']),
    } as Call<RouteDeclaration>;
  },
);
