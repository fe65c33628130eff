import { doc, objectsOf, type TestCluster } from './test-cluster';

export function describeJobs(cluster: TestCluster): void {
  const [job] = objectsOf(
    doc(
      'batch/v1 Job kube-system/check',
      'spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}',
    ),
  );
  const run = (id: string): Promise<string> => cluster.objects.runJob(cluster.via, job!, id);
  const at = '2026-01-01T00:00:00Z';
  const finish = (types: string[], more: object): Promise<unknown> =>
    cluster.server.admin.call('PATCH', '/apis/batch/v1/namespaces/kube-system/jobs/check/status', {
      status: { startTime: at, conditions: types.map((type) => ({ type, status: 'True' })), ...more },
    });

  test('a Job is created once per run, and an earlier result never counts for the next', async () => {
    expect([await run('1'), await run('1')]).toEqual(['running', 'running']);
    await finish(['SuccessCriteriaMet', 'Complete'], { completionTime: at });
    expect([await run('1'), await run('2'), await run('2')]).toEqual(['passed', 'running', 'running']);
    await finish(['FailureTarget', 'Failed'], {});
    expect(await run('2')).toBe('failed');
  });
}
