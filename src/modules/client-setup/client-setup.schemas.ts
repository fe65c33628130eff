import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';

const PUBLIC = { method: 'GET', tag: 'Client setup', access: 'public', status: 200 } as const;

export const getClientSetup = declareRoute({
  ...PUBLIC,
  id: 'getClientSetup',
  path: 'client-setup',
  summary: 'Describes how to get the CLI and log in to this installation',
  response: z
    .strictObject({
      endpoint: z.string().describe('The URL for `quorate login`.'),
      cliUrl: z.string(),
      cliSha256: z.string(),
      rootCaFingerprint: z
        .string()
        .nullable()
        .describe("The SHA-256 fingerprint of the installation's private CA. Null if its CA is public."),
    })
    .meta({ id: 'ClientSetup' }),
});

export const downloadCli = declareRoute({
  ...PUBLIC,
  id: 'downloadCli',
  path: 'client-setup/quorate',
  summary: 'Returns the CLI as one file that needs only Node',
  response: z.string(),
  contentType: 'application/octet-stream',
});

export const getRootCa = declareRoute({
  ...PUBLIC,
  id: 'getRootCa',
  path: 'client-setup/root-ca',
  summary: "Returns the private root CA of the installation's HTTPS endpoints",
  description:
    'Compare its fingerprint with the one from the operator before you trust it. Empty if the CA is public.',
  response: z.string().meta({ description: 'PEM' }),
  contentType: 'application/x-pem-file',
});
