import { z } from 'zod';
import { PATCH_ORIGINS } from '../../../domain/platform-config/read-only-patches';
import { CONFIG_STATES } from '../../../domain/planner/status/machine-config-state';
import { ANY_OTHER_FIELD } from '../../../domain/shared/display-labels';
import { declareRoute } from '../../../platform/http/route';
import { ClusterParams } from '../clusters.schemas';

const Role = z.enum(['control-plane', 'worker']);

const ReadOnlyPatchView = z
  .strictObject({
    role: Role,
    name: z.string(),
    origin: z.enum(PATCH_ORIGINS),
    weight: z.int().describe("A higher weight applies later. The tenant's patches have 400 at most."),
    fields: z.array(z.string()).describe('The fields that it sets. Values are never shown.'),
    machines: z.array(z.string()),
  })
  .meta({ id: 'ReadOnlyPatch' });

export const listReadOnlyPatches = declareRoute({
  id: 'listReadOnlyPatches',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/read-only-patches',
  tag: 'Fleet',
  summary: 'Operators only: lists the config patches that the platform adds to a managed cluster',
  description:
    "The control plane's come first, then the workers', each in the order in which they apply. A rollout may still be sending them.",
  access: { resource: 'control-plane', verb: 'get' },
  params: ClusterParams,
  response: z.strictObject({ items: z.array(ReadOnlyPatchView) }),
});

const MachineConfigView = z
  .strictObject({
    name: z.string(),
    config: z
      .enum(CONFIG_STATES)
      .describe('Compares the config that the machine last accepted with the one that it should have.'),
    wantedImage: z.strictObject({
      talosVersion: z.string(),
      schematicId: z.string().nullable().describe('Null if the machine keeps the schematic that it has.'),
    }),
    runningImage: z
      .strictObject({
        talosVersion: z.string().nullable(),
        schematicId: z.string().nullable().describe('Empty if the image is not from an Image Factory.'),
      })
      .describe('From the latest probe. Null means unknown.'),
  })
  .meta({ id: 'MachineConfig' });

const PlatformSettingsView = z
  .strictObject({
    role: Role,
    reserved: z
      .array(z.strictObject({ reason: z.string(), fields: z.array(z.string()) }))
      .describe(
        `The fields that a patch cannot set, or only to some values. \`${ANY_OTHER_FIELD}\` means all that are not listed.`,
      ),
    exceptions: z.array(z.string()).describe('The fields below reserved ones that a patch can set.'),
  })
  .meta({ id: 'PlatformSettings' });

export const getMachineConfigs = declareRoute({
  id: 'getMachineConfigs',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/machine-configs',
  tag: 'Clusters',
  summary: 'Shows whether each machine has its config and image, and which settings the platform owns',
  access: { resource: 'cluster-machine', verb: 'list' },
  params: ClusterParams,
  response: z
    .strictObject({
      machines: z.array(MachineConfigView).describe('Without those of a managed control plane.'),
      platformSettings: z.array(PlatformSettingsView),
    })
    .meta({ id: 'MachineConfigs' }),
});
