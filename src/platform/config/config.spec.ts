import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { CONFIG_KEYS, loadConfig } from './config';

const example = readFileSync(path.resolve(__dirname, '../../../.env.example'), 'utf8');
const compose = readFileSync(path.resolve(__dirname, '../../../docker-compose.yml'), 'utf8');
const shown = Object.fromEntries(
  [...example.matchAll(/^([A-Z_]+)=(.*)$/gm)].map((match) => [match[1] ?? '', match[2] ?? '']),
);

describe('.env.example', () => {
  it('lists every server setting', () => {
    expect(CONFIG_KEYS.filter((key) => !(key in shown))).toEqual([]);
  });

  it('lists no other key except those that docker-compose.yml reads', () => {
    const others = Object.keys(shown).filter((key) => !CONFIG_KEYS.includes(key));
    expect(others.filter((key) => !compose.includes(`\${${key}`))).toEqual([]);
  });

  it('loads as a valid configuration', () => {
    expect(loadConfig(shown).values).toMatchObject({ HTTP_PORT: 8080, QUEUE_URL: 'redis://127.0.0.1:6379' });
  });
});

describe('configuration', () => {
  const minimal = { DATABASE_URL: shown['DATABASE_URL'], DATABASE_SYSTEM_URL: shown['DATABASE_SYSTEM_URL'] };

  it('names every problem at once', () => {
    const load = () => loadConfig({ ...minimal, HTTP_PORT: 'eighty', ROLES: 'cook' });
    expect(load).toThrow(/ROLES[\s\S]*HTTP_PORT[\s\S]*SECRETS_KEY/);
  });

  it.each([
    ['https://factory.talos.dev', 'https://factory.talos.dev'],
    ['http://127.0.0.1:8085/', 'http://127.0.0.1:8085/'],
    ['http://[::1]:8085', 'http://[::1]:8085'],
    ['', undefined],
    ['http://factory.talos.dev', 'refused'],
    ['http://127.0.0.1.example.com', 'refused'],
    ['https://me:secret@factory.talos.dev', 'refused'],
    ['file:///etc/passwd', 'refused'],
    ['factory', 'refused'],
  ])('reads releases from %s: %s', (url, expected) => {
    const read = (): string | undefined => {
      try {
        return loadConfig({ ...shown, IMAGE_FACTORY_URL: url }).values.IMAGE_FACTORY_URL;
      } catch {
        return 'refused';
      }
    };
    expect(read()).toBe(expected);
  });

  it('takes a value from the file that NAME_FILE names', () => {
    const dir = mkdtempSync(path.join(tmpdir(), 'quorate-config-'));
    const file = path.join(dir, 'key');
    writeFileSync(file, `${shown['SECRETS_KEY'] ?? ''}\n`);
    expect(loadConfig({ ...minimal, SECRETS_KEY_FILE: file }).values.SECRETS_KEY).toBe(shown['SECRETS_KEY']);
    expect(loadConfig({ ...minimal, SECRETS_KEY: '', SECRETS_KEY_FILE: file }).sources.SECRETS_KEY).toBe(
      'file',
    );
    rmSync(dir, { recursive: true });
  });

  it("the Hetzner example's firewall is a valid MANAGED_CONFIG_PATCH_FILE", () => {
    const file = path.resolve(__dirname, '../../../deploy/omni/patches/hetzner-firewall.yaml');
    const { values } = loadConfig({ ...shown, MANAGED_CONFIG_PATCH_FILE: file });
    expect(JSON.stringify(values.MANAGED_CONFIG_PATCH)).toContain('NetworkDefaultActionConfig');
  });

  it('an invalid MANAGED_CONFIG_PATCH is refused with the setting and the line', () => {
    const load = () => loadConfig({ ...shown, MANAGED_CONFIG_PATCH: 'machine:\n  tiem: {}' });
    expect(load).toThrow(/MANAGED_CONFIG_PATCH: line 2: machine\.tiem.*time/);
  });
});
