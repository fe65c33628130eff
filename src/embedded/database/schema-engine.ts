/** Prisma's schema engine as WebAssembly, which needs no native binary or download. */
import fs from 'node:fs';
import path from 'node:path';
import { bindMigrationAwareSqlAdapterFactory } from '@prisma/driver-adapter-utils';
import type { MigrationList, SchemaEngine, SchemaFilter, SchemasContainer } from '@prisma/schema-engine-wasm';
import * as bindings from '@prisma/schema-engine-wasm/schema_engine_bg';
import { log } from '../messages';
import { PACKAGE_ROOT } from '../paths';
import { EngineAdapterFactory } from './engine-adapter';
import { MIGRATIONS_DIR, readMigrations } from './migration-files';

/** TypeScript declares this global only in its DOM library. */
declare const WebAssembly: {
  Module: new (bytes: Buffer) => object;
  Instance: new (module: object, imports: object) => { exports: { __wbindgen_start(): void } };
};

function loadEngine(): typeof SchemaEngine {
  const file = require.resolve('@prisma/schema-engine-wasm/schema_engine_bg').replace(/\.js$/, '.wasm');
  Object.assign(globalThis, {
    PRISMA_WASM_PANIC_REGISTRY: {
      set_message(message: string): never {
        throw new Error(message);
      },
    },
  });
  const instance = new WebAssembly.Instance(new WebAssembly.Module(fs.readFileSync(file)), {
    './schema_engine_bg.js': bindings,
  });
  bindings.__wbg_set_wasm(instance.exports);
  instance.exports.__wbindgen_start();
  return bindings.SchemaEngine;
}

const Engine = loadEngine();

export const filters: SchemaFilter = { externalTables: [], externalEnums: [] };

export function readSchema(): SchemasContainer {
  const file = path.join(PACKAGE_ROOT, 'prisma/schema.prisma');
  return { files: [{ path: file, content: fs.readFileSync(file, 'utf8') }] };
}

export const listMigrations = (): MigrationList => ({
  baseDir: MIGRATIONS_DIR,
  lockfile: {
    path: 'migration_lock.toml',
    content: fs.readFileSync(path.join(MIGRATIONS_DIR, 'migration_lock.toml'), 'utf8'),
  },
  shadowDbInitScript: '',
  migrationDirectories: readMigrations().map(({ name, sql }) => ({
    path: name,
    migrationFile: { path: 'migration.sql', content: { tag: 'ok', value: sql } },
  })),
});

export async function withEngine<T>(url: string, work: (engine: SchemaEngine) => Promise<T>): Promise<T> {
  const adapters = new EngineAdapterFactory(url);
  const engine = await Engine.new(
    { datamodels: readSchema().files.map((file) => [file.path, file.content]) },
    (line: string) => process.env['DEBUG_ENGINE'] && log(line),
    bindMigrationAwareSqlAdapterFactory(adapters),
  );
  try {
    return await work(engine);
  } finally {
    engine.free();
    await adapters.close(); // Closing also releases the advisory lock.
  }
}
