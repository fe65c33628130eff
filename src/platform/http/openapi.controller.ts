import { Controller, Res } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import { RELEASE } from '../release';
import { describeApi } from './openapi';
import { Route, declareRoute } from './route';
import { RouteRegistry } from './route-registry';
import { SharedBody } from './shared-body';

const getOpenApi = declareRoute({
  id: 'getOpenApi',
  method: 'GET',
  path: 'openapi.json',
  tag: 'Options',
  summary: 'Returns this OpenAPI document',
  access: 'public',
  response: z.looseObject({ openapi: z.string() }),
});

@Controller()
export class OpenApiController {
  private document: SharedBody | undefined;

  constructor(private readonly registry: RouteRegistry) {}

  @Route(getOpenApi)
  get(@Res() reply: FastifyReply): Promise<void> {
    this.document ??= new SharedBody(
      Buffer.from(JSON.stringify(describeApi(this.registry.routes, RELEASE))),
      'application/json; charset=utf-8',
    );
    return this.document.sendTo(reply);
  }
}
