import { z } from 'zod';
import type { Breaker } from '../../domain/remediation/remediation-breaker';
import { nameFilter } from '../../platform/http/filters';
import { optionalTimeOf, Time, timeOf } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { Reason } from '../../platform/http/reason.schemas';

const BreakerView = z
  .strictObject({
    id: z.string(),
    scope: z.string().describe('The installation, a provider or a failure domain.'),
    machines: z.int(),
    failingMachines: z.int(),
    failingClusters: z.int(),
    openedAt: Time,
    recoveredAt: Time.nullable().describe(
      'When the failure rate dropped. The breaker closes 10 minutes later.',
    ),
  })
  .meta({ id: 'RemediationBreaker' });

const BreakerList = z.strictObject({ breakers: z.array(BreakerView) });

export const presentBreakers = (breakers: readonly Breaker[]): z.output<typeof BreakerList> => ({
  breakers: breakers.map(
    ({ id, scope, machines, failingMachines, failingClusters, openedAt, recoveredAt }) => ({
      id,
      scope,
      machines,
      failingMachines,
      failingClusters,
      openedAt: timeOf(openedAt),
      recoveredAt: optionalTimeOf(recoveredAt),
    }),
  ),
});

export const listBreakers = declareRoute({
  id: 'listRemediationBreakers',
  method: 'GET',
  path: 'remediation-breakers',
  tag: 'Platform',
  summary: 'Lists the circuit breakers that pause automatic repair and replacement',
  access: { resource: 'fleet', verb: 'get' },
  query: z.strictObject({
    provider: nameFilter('platform-provider', 'Only those that cover machines of this platform provider.'),
  }),
  response: BreakerList,
});

export const releaseBreakers = declareRoute({
  id: 'releaseRemediationBreakers',
  method: 'POST',
  path: 'remediation-breakers:release',
  tag: 'Platform',
  summary: 'Resumes automatic repair and replacement',
  description: 'Returns the breakers that were released. The last copy of etcd data stays protected.',
  access: { resource: 'remediation-breaker', verb: 'release' },
  body: z.strictObject({
    reason: Reason,
    id: z.string().min(1).max(400).optional().describe('One breaker. Default: all open breakers.'),
  }),
  response: BreakerList,
});
