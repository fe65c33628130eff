// Writes docs/reference/openapi.json from the route declarations; with --check, only says whether it is current.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import prettier from 'prettier';

const root = path.resolve(import.meta.dirname, '..');
const target = path.join(root, 'docs/reference/openapi.json');
const built = createRequire(path.join(root, 'dist', 'main.js'));

built('reflect-metadata');
const { ApiModule } = built('./app/api.module.js');
const { describeApi } = built('./platform/http/openapi.js');
const { RELEASE } = built('./platform/release.js');
const { routesOf } = built('./platform/http/route-registry.js');

/** Read from the decorators: no server, and no database, has to run. */
function controllersOf(given, seen = new Set()) {
  const module = given.module ?? given;
  if (seen.has(module)) return [];
  seen.add(module);
  const declared = (key) => [...(Reflect.getMetadata(key, module) ?? []), ...(given[key] ?? [])];
  return [...declared('controllers'), ...declared('imports').flatMap((one) => controllersOf(one, seen))];
}

const document = describeApi(routesOf(controllersOf(ApiModule)), RELEASE);
const style = await prettier.resolveConfig(target);
const text = await prettier.format(JSON.stringify(document), { ...style, parser: 'json' });

if (process.argv.includes('--check')) {
  const current = fs.existsSync(target) ? fs.readFileSync(target, 'utf8') : '';
  if (current !== text) {
    process.stderr.write('docs/reference/openapi.json is out of date: run npm run generate\n');
    process.exit(1);
  }
} else {
  fs.writeFileSync(target, text);
}
