import { Injectable, type OnModuleInit } from '@nestjs/common';
import { PATH_METADATA } from '@nestjs/common/constants';
import { ModulesContainer } from '@nestjs/core';
import { findAccessRow } from '../../domain/access/access-matrix';
import { API_PREFIX, routeOf, type RouteDeclaration } from './route';

/** All declared routes. Startup fails if one is missing from the access matrix. */
@Injectable()
export class RouteRegistry implements OnModuleInit {
  private found: readonly RouteDeclaration[] = [];

  constructor(private readonly modules: ModulesContainer) {}

  get routes(): readonly RouteDeclaration[] {
    return this.found;
  }

  onModuleInit(): void {
    const controllers = [...this.modules.values()].flatMap((module) => [...module.controllers.values()]);
    this.found = routesOf(controllers.flatMap(({ metatype }) => metatype ?? []));
    const problems = [
      ...duplicates(this.found.map((r) => r.id)),
      ...duplicates(this.found.map((r) => `${r.method} ${r.path}`)),
    ];
    const rowless = this.found
      .filter((r) => r.access !== 'public' && findAccessRow(r.access) === undefined)
      .map((r) => r.id);
    if (problems.length > 0 || rowless.length > 0) {
      throw new Error(
        `routes declared twice: [${problems.join(', ')}]; without a row in the access matrix: [${rowless.join(', ')}]`,
      );
    }
  }
}

export function routesOf(controllers: readonly object[]): readonly RouteDeclaration[] {
  const handlers = controllers.flatMap((controller) => {
    const { prototype } = controller as { readonly prototype?: Record<string, unknown> };
    return prototype === undefined
      ? []
      : Object.getOwnPropertyNames(prototype).flatMap((name) => servedMethod(prototype, name));
  });
  return handlers.flatMap((handler) => routeOf(handler) ?? refuseUndeclared(handler));
}

function servedMethod(prototype: Record<string, unknown>, name: string): object[] {
  const method = name === 'constructor' ? undefined : prototype[name];
  return typeof method === 'function' && Reflect.hasMetadata(PATH_METADATA, method) ? [method] : [];
}

/** Every route under the API prefix must be declared. Health and metrics are at the root, and exempt. */
function refuseUndeclared(handler: object): [] {
  const path = String(Reflect.getMetadata(PATH_METADATA, handler));
  if (path.replace(/^\//, '').startsWith(API_PREFIX)) {
    throw new Error(`route ${path} is not declared: use @Route()`);
  }
  return [];
}

function duplicates(names: readonly string[]): string[] {
  return names.filter((name, index) => names.indexOf(name) !== index);
}
