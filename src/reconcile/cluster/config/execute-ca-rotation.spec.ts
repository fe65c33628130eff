import type { WorkloadRestart } from '../../../domain/planner/model/ca-rotation-view';
import { step } from '../../../domain/planner/model/cluster-step';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import type { ClusterEvent } from '../cluster-state.repository';
import { executeStep } from '../execute-step';
import type { StepTools } from '../step-tools';

const denied = (): Promise<string[]> =>
  Promise.reject(new DomainError('refused', 'KUBERNETES_REFUSED', 'denied'));

test.each<[string, () => Promise<string[]>, number, string[]]>([
  ['succeeds', async () => [], 0, ['SystemWorkloadsRestarted']],
  ['skips a paused workload', async () => ['Deployment a'], 0, ['SystemWorkloadsNotRestarted']],
  ['is retried after a denial', denied, 4, []],
  ['stops blocking the rotation after 5 minutes', denied, 5, ['SystemWorkloadsNotRestarted']],
])('the restart of kube-system %s', async (_, restartSystemWorkloads, minute, reasons) => {
  const [since, now] = [new Date(0), new Date(minute * 60_000)];
  const seen = { reasons: [] as string[], records: [] as WorkloadRestart[] };
  const store = {
    withEvent({ reason }: ClusterEvent): unknown {
      seen.reasons.push(reason);
      return this;
    },
    recordWorkloadRestart: async (...args: [Lease, string, WorkloadRestart]) => seen.records.push(args[2]),
  };
  const tools = {
    store,
    now: () => now,
    secrets: { load: async () => ({}) },
    kubernetes: { restartSystemWorkloads },
  };
  const rows = {
    cluster: { id: 'c', caRotation: { at: since, restart: { since, triedAt: since, done: false } } },
    sets: [{ id: 's', role: 'control-plane' }],
    machines: [{ id: 'a', setId: 's' }],
  } as unknown as ClusterRows;
  await executeStep(
    tools as unknown as StepTools,
    step('RestartSystemWorkloads', 'c', '', { viaMachineId: 'a' }),
    rows,
    {} as Lease,
  );
  expect(seen).toMatchObject({ reasons, records: [{ since, triedAt: now, done: reasons.length > 0 }] });
});
