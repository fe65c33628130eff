import { z } from 'zod';
import { Name } from '../../platform/http/names';
import { WithReason } from '../../platform/http/reason.schemas';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';
import { DryRun, DryRunView } from '../clusters/dry-run.schemas';

export const moveControlPlane = declareRoute({
  id: 'moveControlPlane',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:move',
  tag: 'Fleet',
  summary: 'Operators only: moves a managed control plane to another provider while it serves',
  description:
    "It replaces an earlier move, and returns what will happen. The control plane's `move` shows the progress. The tenant sees neither the provider nor the reason.",
  access: { resource: 'control-plane', verb: 'move' },
  params: ClusterParams,
  query: DryRun,
  body: WithReason.extend({
    to: Name.describe('A provider of the platform without offered classes.'),
    overrideWindow: z.boolean().default(false).describe('Do not wait for the maintenance window.'),
  }),
  response: DryRunView,
});
