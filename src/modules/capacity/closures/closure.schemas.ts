import { z } from 'zod';
import { Count, Name } from '../../../platform/http/names';
import { declareRoute } from '../../../platform/http/route';
import { DryRun } from '../../clusters/dry-run.schemas';
import { Reason } from '../../../platform/http/reason.schemas';
import { lineOf } from '../../../platform/http/line.schemas';

const MAX_PROVIDERS = 50;

const FailureDomain = lineOf('must not contain control characters')
  .min(1)
  .max(63)
  .describe('As the providers report it, such as the name of a Proxmox host.');

const Providers = z.array(Name).min(1).max(MAX_PROVIDERS).describe('Providers of the platform.');

const Target = z.strictObject({ failureDomain: FailureDomain, providers: Providers });
export type ClosureTarget = z.output<typeof Target>;

const ClosurePreviewView = z
  .strictObject({
    summary: z.string().describe("A sentence on what a reboot of the failure domain's host would cost now."),
    warnings: z.array(z.string()).describe('Such as that repairs would have no room.'),
    clusters: z
      .array(
        z.strictObject({
          cluster: z.string().describe('As `TENANT/CLUSTER`.'),
          role: z.enum(['control-plane', 'worker']),
          machines: Count.describe('Those of this role that are on the host.'),
          isOutage: z.boolean().describe('The cluster would lose its API, or its last ready worker.'),
          message: z.string(),
        }),
      )
      .describe('Outages first. It covers all providers that share the host.'),
  })
  .meta({ id: 'FailureDomainPreview' });
export type ClosurePreview = z.output<typeof ClosurePreviewView>;

const ON_FAILURE_DOMAIN = {
  method: 'POST',
  tag: 'Platform',
  access: { resource: 'placement', verb: 'update' },
} as const;

export const closeFailureDomain = declareRoute({
  ...ON_FAILURE_DOMAIN,
  id: 'closeFailureDomain',
  path: 'fleet/failure-domains:close',
  summary: 'Operators only: closes a failure domain of some providers to new machines',
  description:
    'Its machines keep running. If one provider refuses, none is changed. Use dryRun for the preview alone, also while it is closed.',
  query: DryRun,
  body: Target.extend({ reason: Reason.describe('Recorded in the platform audit log.') }),
  status: 200,
  response: ClosurePreviewView,
});

export const reopenFailureDomain = declareRoute({
  ...ON_FAILURE_DOMAIN,
  id: 'reopenFailureDomain',
  path: 'fleet/failure-domains:reopen',
  summary: 'Operators only: lets some providers place machines in a closed failure domain again',
  description: 'No machine moves back.',
  body: Target,
  status: 204,
});
