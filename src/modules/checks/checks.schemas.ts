import { z } from 'zod';
import { CheckImage, CheckTimeout, DEFAULT_CHECK_IMAGE } from '../../domain/checks/check-job';
import { CHECK_NAMES } from '../../domain/checks/check-report';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';

const PATH = 'tenants/{tenant}/clusters/{cluster}/checks';
const access = { resource: 'cluster', verb: 'check' } as const;
const CheckParams = ClusterParams.extend({ check: z.uuid() });
const cause = z.string().optional().describe('The likely cause of a failure.');

const ClusterCheck = z
  .strictObject({
    id: z.string(),
    status: z.enum(['running', 'passed', 'failed', 'not-run']),
    message: z.string(),
    cause,
    workers: z.array(z.string()).describe('The Nodes that the check uses.'),
    checks: z
      .array(
        z.strictObject({
          name: z.enum(CHECK_NAMES),
          status: z.enum(['passed', 'failed', 'skipped']),
          message: z.string(),
          cause,
        }),
      )
      .describe('Empty while the check is running.'),
    warnings: z
      .array(z.string())
      .optional()
      .describe('Problems that do not fail the check, such as workers that depend on Quorate.'),
  })
  .meta({ id: 'ClusterCheck' });

export const startClusterCheck = declareRoute({
  id: 'startClusterCheck',
  method: 'POST',
  path: PATH,
  tag: 'Clusters',
  summary: 'Starts a check of DNS, the kubernetes Service, worker traffic, logs and exec',
  description:
    'Runs a short-lived pod on up to two workers. Advance the check every few seconds while its status is `running`, then delete it.',
  access,
  params: ClusterParams,
  body: z.strictObject({
    image: CheckImage.default(DEFAULT_CHECK_IMAGE).describe('A BusyBox image.'),
    timeoutSeconds: CheckTimeout.default(300),
  }),
  relays: true,
  response: ClusterCheck,
});

export const advanceClusterCheck = declareRoute({
  id: 'advanceClusterCheck',
  method: 'POST',
  path: `${PATH}/{check}:advance`,
  tag: 'Clusters',
  summary: 'Takes the next step of a check, and returns its progress or result',
  access,
  params: CheckParams,
  body: z.strictObject({}),
  relays: true,
  response: ClusterCheck,
});

export const deleteClusterCheck = declareRoute({
  id: 'deleteClusterCheck',
  method: 'DELETE',
  path: `${PATH}/{check}`,
  tag: 'Clusters',
  summary: 'Deletes the Jobs and pods of a check',
  description: 'Without this request, Kubernetes deletes them two minutes after the time limit.',
  access,
  params: CheckParams,
  relays: true,
});
