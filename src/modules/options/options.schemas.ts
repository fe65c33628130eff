import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';

const Size = z.strictObject({
  name: z.string(),
  machines: z.int().min(1).max(5),
  cpus: z.int().min(1).max(1024),
  memoryBytes: z.int().min(0),
  diskBytes: z.int().min(0),
  etcdQuotaBytes: z.int().min(0),
  description: z.string(),
  talosVersions: z
    .array(z.string())
    .describe('Versions available for a new managed control plane of this size.'),
  quota: z.int().min(0).nullable().describe('How many of them the tenant may have; null is no limit.'),
});

const Range = z.strictObject({ min: z.string(), max: z.string() });

export const getOptions = declareRoute({
  id: 'getOptions',
  method: 'GET',
  path: 'options',
  tag: 'Options',
  summary: 'Lists the sizes, versions and managed control plane providers available to the caller',
  access: { resource: 'options', verb: 'get' },
  response: z
    .strictObject({
      managedControlPlanes: z.boolean(),
      machineJoining: z.boolean().describe('Tenants can join their own machines with a token.'),
      tenantProviders: z.boolean().describe('Tenants can create providers.'),
      autoscalingNotice: z.string().optional().describe('What to tell a user who turns on autoscaling.'),
      metricsServerNotice: z
        .string()
        .optional()
        .describe('What to tell a user who turns on metrics-server. If set, no default turns it on.'),
      providers: z.array(z.string()).describe('Aliases for ControlPlane.managed.provider.'),
      sizes: z.array(Size),
      talosVersions: z
        .array(
          z.strictObject({
            version: z.string(),
            kubernetes: Range.describe('Inclusive range of minor versions.'),
            managed: Range.nullable().describe(
              'The same for managed control planes; null: none can be created.',
            ),
          }),
        )
        .describe('Versions available for new clusters, oldest first. All known releases are in /releases.'),
      defaultVersions: z
        .strictObject({ talosVersion: z.string(), kubernetesVersion: z.string() })
        .describe('What a new cluster gets unless it names versions; a size tier may restrict it further.'),
      versionPolicy: z
        .strictObject({
          managedMinimum: z.string(),
          generalMinimum: z.string(),
          allowPrereleases: z.boolean(),
          endOfSupport: z.enum(['warn', 'refuse']),
          supportGraceDays: z.int().min(0).max(3650),
        })
        .describe('Applies to the tenant; a size tier may restrict it further.'),
    })
    .meta({ id: 'Options' }),
});
