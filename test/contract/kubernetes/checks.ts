/** The test plays the Job controller and the kubelet. */
import { DEFAULT_CHECK_IMAGE, jobName } from '../../../src/domain/checks/check-job';
import type { CheckReport } from '../../../src/domain/checks/check-report';
import { RestCheckApi } from '../../../src/infrastructure/kubernetes/checks/rest-check-api';
import { beginCheck, continueCheck, type CheckRun } from '../../../src/modules/checks/run-check';
import { newId } from '../../../src/platform/ids';
import { until } from '../../support/simulated-cloud';
import { doc, type TestCluster } from './test-cluster';

const JOBS = '/apis/batch/v1/namespaces/default/jobs';
const CORE = '/api/v1/namespaces/default';
const WORKERS = ['check-a', 'check-b'];
const ENFORCE = 'pod-security.kubernetes.io/enforce';

export function describeChecks(cluster: TestCluster): void {
  const call = (method: string, path: string, body?: object): Promise<unknown> =>
    cluster.server.admin.call(method, path, body);
  let id: string;
  let others: string[];
  const run = async (): Promise<CheckRun> => {
    const api = new RestCheckApi(await cluster.target(), Date.now() + 20_000);
    return { api, id, controlPlane: others, now: Date.now() };
  };
  const begin = async (): Promise<CheckReport> =>
    beginCheck(await run(), { image: DEFAULT_CHECK_IMAGE, timeoutSeconds: 300 });
  const advance = async (): Promise<CheckReport> => continueCheck(await run());

  async function startPod(index: number, probe: object, server: object = { running: {} }): Promise<void> {
    const name = jobName(id, index);
    const template = (await cluster.get(`${JOBS}/${name}`, 'spec.template')) as { metadata: object };
    await call('POST', `${CORE}/pods`, { ...template, metadata: { ...template.metadata, name } });
    const containerStatuses = Object.entries({ server, probe }).map(([key, state]) => ({ name: key, state }));
    await call('PATCH', `${CORE}/pods/${name}/status`, {
      status: { phase: 'Running', podIP: `10.244.${index}.2`, containerStatuses },
    });
  }
  const ended = (message: string): object => ({
    terminated: { exitCode: 0, message, finishedAt: '2026-01-01T00:00:00Z' },
  });

  beforeAll(async () => {
    others = (await new RestCheckApi(await cluster.target(), Date.now() + 20_000).nodes()).map(
      ({ name }) => name,
    );
    await cluster.apply(doc('v1 ServiceAccount default/default'));
    await call('PATCH', CORE, { metadata: { labels: { [ENFORCE]: 'restricted' } } });
    for (const name of WORKERS) {
      const status = {
        conditions: [{ type: 'Ready', status: 'True' }],
        addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
      };
      await call('POST', '/api/v1/nodes', { metadata: { name }, status });
      await call('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: null } });
    }
  });
  afterAll(async () => {
    await call('PATCH', CORE, { metadata: { labels: { [ENFORCE]: null } } });
    await Promise.all(WORKERS.map((name) => call('DELETE', `/api/v1/nodes/${name}`)));
  });
  beforeEach(() => {
    id = newId();
  });

  test('a check on two workers gives five results, and deleting it leaves no Job or pod', async () => {
    expect(await begin()).toMatchObject({ status: 'running', workers: WORKERS });
    await startPod(0, ended('dns ok\nservice ok\n'));
    expect(await advance()).toMatchObject({ status: 'running', message: 'Starting a pod on check-b.' });
    expect(await cluster.text(`${JOBS}/${jobName(id, 1)}`)).toContain('http://10.244.0.2:8080');
    await startPod(1, ended('peer ok\ndns ok\nservice ok\n'));
    const { checks } = await advance();
    expect(checks.map(({ status }) => status)).toEqual(['passed', 'passed', 'passed', 'failed', 'failed']);
    // This API server can dial no kubelet. For the exec, it says so on the status channel of the WebSocket.
    expect(checks.slice(3).map(({ message }) => message)).toEqual([
      expect.stringContaining('check-b: dial unix'),
      expect.stringContaining('error sending request: dial unix'),
    ]);

    await (await run()).api.delete(id);
    expect((await cluster.text(JOBS)) + (await cluster.text(`${CORE}/pods`))).not.toContain(id);
    await expect(advance()).rejects.toMatchObject({ code: 'CHECK_NOT_FOUND' });
  });

  test('an exec in a missing pod reports the refusal of the API server', async () => {
    expect(await (await run()).api.exec('missing')).toEqual({ error: 'pods "missing" not found' });
  });

  test("a pod that the Job controller cannot create ends the check with the Job's event", async () => {
    await begin();
    const name = jobName(id, 0);
    await call('POST', `${CORE}/events`, {
      metadata: { name },
      involvedObject: { kind: 'Job', namespace: 'default', name },
      type: 'Warning',
      reason: 'FailedCreate',
      message: 'Error creating: pods "x" is forbidden: exceeded quota: pods',
    });
    expect(await advance()).toMatchObject({
      status: 'not-run',
      message: expect.stringContaining('exceeded quota'),
    });
  });

  test('a Job that a policy denies ends the check with the reason', async () => {
    await cluster.deny(jobName(id, 0), 'jobs', "'no jobs here'");
    const refused = await until('the policy applies', async () => {
      await (await run()).api.delete(id);
      const report = await begin();
      return report.status === 'not-run' && report;
    });
    expect(refused).toMatchObject({ message: expect.stringContaining('no jobs here') });
  });

  test('a Job that the tenant has pointed at a control-plane node is not continued', async () => {
    await begin();
    await expect(continueCheck({ ...(await run()), controlPlane: ['check-b'] })).rejects.toMatchObject({
      code: 'CHECK_NOT_FOUND',
    });
  });
}
