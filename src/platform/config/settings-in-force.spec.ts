import { CONFIG_KEYS, loadConfig } from './config';
import { settingsInForce } from './settings-in-force';

const SECRET = 'not-for-anybodys-eyes';
const key = Buffer.alloc(32, SECRET).toString('base64');
const env = {
  DATABASE_URL: `postgresql://app:${SECRET}@db/quorate`,
  DATABASE_SYSTEM_URL: `postgresql://system:${SECRET}@db/quorate`,
  QUEUE_URL: `redis://:${SECRET}@queue`,
  SECRETS_KEY: key,
  SECRETS_KEY_SECOND: key,
  BACKUP_BUCKET: 'etcd',
  BACKUP_BUCKET_ENDPOINT: `https://me:${SECRET}@s3.example.com/base?token=${SECRET}`,
  BACKUP_BUCKET_ACCESS_KEY_ID: SECRET,
  BACKUP_BUCKET_SECRET_ACCESS_KEY: SECRET,
  DISCOVERY_URL: `https://me:${SECRET}@discovery.example.com/`,
  PUBLIC_URL: `https://me:${SECRET}@quorate.example.com`,
  OIDC_ISSUERS: JSON.stringify([
    { name: 'corp', url: 'https://id.example.com', clientId: 'quorate', clientSecret: SECRET },
  ]),
};

describe('the effective settings', () => {
  const settings = settingsInForce(loadConfig(env));
  const of = (name: string) => settings.find((setting) => setting.name === name);

  it('list every config key', () => {
    expect(settings.map(({ name }) => name)).toEqual(CONFIG_KEYS);
  });

  it.each([
    ['BACKUP_BUCKET', 'environment', 'etcd', false],
    ['BACKUP_BUCKET_ENDPOINT', 'environment', 'https://s3.example.com/base', false],
    ['OIDC_ISSUERS', 'environment', 'corp', false],
    ['HTTP_PORT', 'default', '8080', false],
    ['BACKUP_DIR', 'default', null, false],
    ['SECRETS_KEY', 'environment', null, true],
    ['DATABASE_URL', 'environment', null, true],
  ])('show %s with the source %s and the value %s', (name, source, value, withheld) => {
    expect(of(name)).toEqual({ name, source, value, withheld });
  });

  it('contain no secret', () => {
    const told = JSON.stringify(settings);
    expect([told.includes(SECRET), told.includes(key)]).toEqual([false, false]);
  });
});
