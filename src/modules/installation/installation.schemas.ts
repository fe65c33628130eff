import { z } from 'zod';
import { Count, optionalTimeOf, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { Installation } from './installation.query';

export const InstallationView = z
  .strictObject({
    settings: z
      .array(
        z.strictObject({
          name: z.string(),
          source: z.enum(['environment', 'file', 'default']),
          value: z.string().nullable().describe('Null if unset or redacted.'),
          withheld: z.boolean().describe('The value is set but may contain a secret.'),
        }),
      )
      .describe('Settings of the responding process; each role has its own.'),
    key: z
      .strictObject({
        keyId: z.string(),
        since: Time.nullable().describe('When the oldest secret using this key was encrypted.'),
        secrets: Count,
        behind: Count.describe('Secrets still encrypted with another key; rotate-secrets re-encrypts them.'),
      })
      .describe('SECRETS_KEY, which encrypts all secrets of the installation.'),
    backups: z
      .strictObject({
        standing: z
          .enum(['Fresh', 'Due', 'Missed', 'Off'])
          .describe(
            'Missed: two scheduled backups failed; see the worker logs. Off: the responding process has no backup store.',
          ),
        newestAt: Time.nullable(),
        kept: Count,
      })
      .describe('Platform database backup. A backup counts once it has been read back in full.'),
  })
  .meta({ id: 'Installation' });

export const presentInstallation = ({
  settings,
  key,
  backups,
}: Installation): z.output<typeof InstallationView> => ({
  settings: [...settings],
  key: { ...key, since: optionalTimeOf(key.since) },
  backups: { ...backups, newestAt: optionalTimeOf(backups.newestAt) },
});

export const getInstallation = declareRoute({
  id: 'getInstallation',
  method: 'GET',
  path: 'installation',
  tag: 'Platform',
  summary: 'Shows effective settings, encryption key age and the latest platform backup',
  access: { resource: 'installation', verb: 'get' },
  response: InstallationView,
});
