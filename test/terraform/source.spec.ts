/** The provider's source and its example. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BUILD_MS, buildProvider, inProviderDir } from './build-provider';
import { EXAMPLE_DIR } from './tofu';

jest.setTimeout(BUILD_MS);

describe('the source', () => {
  // The build generates the API client.
  beforeAll(buildProvider, BUILD_MS);

  test('passes go vet', () => expect(inProviderDir('go', 'vet', './...')).resolves.toBe(''));

  test('passes the unit tests of its API client', async () => {
    // Its own vet has other flags than the one above, and would analyze every dependency again.
    expect(await inProviderDir('go', 'test', '-vet=off', './internal/api')).toMatch(/^ok/);
  });

  test('is formatted by gofmt and tofu fmt', async () => {
    expect(await inProviderDir('gofmt', '-l', '.')).toBe('');
    expect(await inProviderDir('tofu', 'fmt', '-diff', '-write=false', '-recursive', 'example')).toBe('');
  });

  test('the guide shows each file of the example unchanged', () => {
    const guide = readFileSync(join(__dirname, '../../docs/how-to/terraform.md'), 'utf8');
    for (const name of readdirSync(EXAMPLE_DIR, { recursive: true, encoding: 'utf8' }).filter((file) =>
      /\.(tf|yaml)$/.test(file),
    )) {
      expect(guide).toContain(`\n${readFileSync(join(EXAMPLE_DIR, name), 'utf8')}\`\`\`\n`);
    }
  });
});
