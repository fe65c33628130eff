/** KubeVirt's OpenAPI document, from its Go module. It includes CDI's DataVolumeSpec. */
import { readFileSync } from 'node:fs';
import os from 'node:os';
import { z } from 'zod';
import { run } from '../helm/host-cluster';

const MODULE = 'kubevirt.io/kubevirt@v1.6.0';
const SUM = 'h1:xk7NgCHB3PVedEbuR7J+ehfR6ihmoDrjpl8tG3on3VE=';

/** Unknown fields become errors, and defaults no longer hide a missing field. */
function strict(key: string, value: unknown): unknown {
  if (key === 'default') {
    return undefined;
  }
  return typeof value === 'object' && value !== null && 'properties' in value
    ? { additionalProperties: false, ...value }
    : value;
}

export async function publishedSchemas(): Promise<(definition: string) => z.ZodType> {
  const { stdout } = await run('go', ['mod', 'download', '-json', MODULE], { cwd: os.tmpdir() });
  const { Dir, Sum } = JSON.parse(stdout) as { Dir: string; Sum: string };
  expect(Sum).toBe(SUM);
  const { definitions } = JSON.parse(
    readFileSync(`${Dir}/api/openapi-spec/swagger.json`, 'utf8'),
    strict,
  ) as { definitions: object };
  return (name) =>
    z.fromJSONSchema({ definitions, $ref: `#/definitions/${name}` }, { defaultTarget: 'draft-4' });
}
