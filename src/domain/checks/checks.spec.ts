import { MARKER } from './check-job';
import { quote, type CheckName } from './check-report';
import { chooseWorkers, type CheckNode } from './choose-workers';
import { diagnose, type CheckedWorker, type CheckEvidence } from './diagnose';
import { podProgress, type CheckPod, type ContainerState, type ObservedJob } from './pod-progress';
import { parseProbeResults } from './probe-script';

const containing = (text: string): unknown => expect.stringContaining(text);

describe('chooseWorkers', () => {
  const node = (name: string, rest: Partial<CheckNode> = {}): CheckNode => ({
    name,
    hasControlPlaneRole: false,
    isReady: true,
    isSchedulable: true,
    osImage: 'Talos (v1.13.9)',
    ...rest,
  });

  test('takes the first and last worker, and no control-plane node even without its label', () => {
    const nodes = [node('d'), node('b'), node('c'), node('a', { hasControlPlaneRole: true }), node('z')];
    expect(chooseWorkers(nodes, ['z'])).toEqual({ workers: ['b', 'd'] });
    expect(chooseWorkers([node('a')], [])).toEqual({ workers: ['a'] });
  });

  test.each([
    [[], 'No worker has joined'],
    [[node('a', { isReady: false })], 'No worker is Ready'],
    [[node('a', { isSchedulable: false })], 'cordoned'],
    [[node('a', { osImage: 'Talos (v1.13.9) (simulated)' })], 'simulated'],
  ])('the nodes %j give the cause %j', (nodes, cause) => {
    expect(chooseWorkers(nodes, [])).toEqual({ message: containing('cannot run'), cause: containing(cause) });
  });
});

describe('podProgress', () => {
  const container = (state: ContainerState['state'], reason = '', message = ''): ContainerState => ({
    state,
    reason,
    message,
  });
  const job = (pod: Partial<CheckPod> | undefined, reason?: string, message = ''): ObservedJob => ({
    hasFailed: false,
    warning: reason === undefined ? undefined : { reason, message },
    pod: pod && { name: 'p', ip: undefined, failure: undefined, server: undefined, probe: undefined, ...pod },
  });
  const pulling = (message: string): ObservedJob =>
    job({ server: container('waiting', 'ErrImagePull', message) });

  test.each([
    ['a missing image', pulling('not found'), 'registry mirror'],
    ['a broken resolver', pulling('dial tcp: lookup registry.k8s.io: i/o timeout'), 'DNS resolver'],
    ['a quota', job(undefined, 'FailedCreate', 'is forbidden: exceeded quota'), 'quota'],
    ['a full worker', job({ failure: { reason: 'OutOfpods', message: '' } }), 'lacks resources'],
    ['an image without httpd', job({ server: container('terminated', 'Error') }), 'BusyBox'],
    [
      'a probe without results',
      job({ server: container('running'), probe: container('terminated') }),
      'BusyBox',
    ],
    ['an expired Job', { ...job(undefined), hasFailed: true }, 'Run the check again'],
  ])('%s fails at once', (_, observed, cause) => {
    expect(podProgress('a', observed, false)).toMatchObject({ kind: 'failed', cause: containing(cause) });
  });

  test.each([
    ['a Job without a pod', job(undefined), 'kube-controller-manager'],
    [
      'a missing service account',
      job(undefined, 'FailedCreate', 'forbidden: error looking up service account'),
      'admission',
    ],
    ['a broken CNI', job({}, 'FailedCreatePodSandBox'), 'CNI'],
    ['a slow pull', job({ probe: container('waiting', 'ContainerCreating') }), '--timeout'],
  ])('%s fails only at the time limit', (_, observed, cause) => {
    expect(podProgress('a', observed, false).kind).toBe('pending');
    expect(podProgress('a', observed, true)).toMatchObject({ kind: 'failed', cause: containing(cause) });
  });
});

describe('diagnose', () => {
  const works = { output: `${MARKER}\n` };
  const worker = (name: string, results: string, rest: Partial<CheckedWorker> = {}): CheckedWorker => ({
    worker: name,
    pod: name,
    finishedAt: 0,
    results: parseProbeResults(results.replaceAll(', ', '\n')),
    logs: works,
    exec: works,
    ...rest,
  });
  const OK = 'dns ok, service ok, peer ok';
  const evidence = (
    results: string,
    rest: Partial<CheckEvidence> = {},
    streams: Partial<CheckedWorker> = {},
  ): CheckEvidence => ({
    workers: ['a', 'b'],
    checked: [worker('a', OK), worker('b', results, streams)],
    podFailure: undefined,
    endpointHost: '240.81.0.1',
    dnsNodes: ['a', 'b'],
    ...rest,
  });
  const both = (error: string): Partial<CheckedWorker> => ({ logs: { error }, exec: { error } });
  const DIRECT = { endpointHost: '192.0.2.7' };
  const NO_DNS = 'dns unreachable, service ok, peer ok';
  const NO_SERVICE = 'dns ok, service unreachable, peer ok';

  test.each<[string, CheckEvidence, Partial<Record<CheckName, string>>]>([
    ['a working cluster', evidence(OK), {}],
    [
      'two NATs',
      evidence('dns ok, service ok, peer unreachable'),
      { 'worker-traffic': 'KubeSpan needs UDP 51820' },
    ],
    ['lost large packets', evidence('dns ok, service ok, peer stalled'), { 'worker-traffic': 'MTU' }],
    [
      'a broken node-local route',
      evidence('dns unreachable, service unreachable, endpoint unreachable, peer ok', { dnsNodes: [] }),
      { dns: 'needs the kubernetes Service', 'kubernetes-service': 'node-local route' },
    ],
    ['a broken kube-proxy', evidence(`${NO_SERVICE}, endpoint ok`), { 'kubernetes-service': 'kube-proxy' }],
    ['an unreachable control plane', evidence(NO_SERVICE, DIRECT), { 'kubernetes-service': 'control-plane' }],
    [
      'no endpoints',
      evidence(NO_SERVICE, { endpointHost: undefined }),
      { 'kubernetes-service': 'no endpoints' },
    ],
    ['no ready CoreDNS', evidence(NO_DNS, { dnsNodes: [] }), { dns: 'No CoreDNS pod' }],
    ['CoreDNS on another node', evidence(NO_DNS, { dnsNodes: ['a'] }), { dns: '51820' }],
    ['blocked DNS', evidence(NO_DNS), { dns: 'port 53' }],
    ['a wrong DNS answer', evidence('dns wrong, service ok, peer ok'), { dns: 'Corefile' }],
    ['no agent', evidence(OK, {}, both('No agent available')), { logs: 'agent', exec: 'agent' }],
    [
      'a closed port',
      evidence(OK, DIRECT, both('dial tcp 192.0.2.7:10250')),
      { logs: '10250', exec: '10250' },
    ],
    [
      'a bad certificate',
      evidence(OK, {}, both('x509: unknown')),
      { logs: 'credentials', exec: 'credentials' },
    ],
    [
      'a denied exec',
      evidence(OK, {}, { exec: { error: 'admission webhook "x" denied' } }),
      { exec: 'admission' },
    ],
    ['an empty log', evidence(OK, {}, { logs: { output: '' } }), { logs: 'runtime' }],
  ])('%s fails exactly the affected checks, with their causes', (_, given, causes) => {
    const report = diagnose(given);
    const failures = report.checks.filter(({ status }) => status !== 'passed');
    expect(failures.map(({ name, cause }) => [name, cause])).toEqual(
      Object.entries(causes).map(([name, cause]) => [name, containing(cause)]),
    );
    expect(report.status).toBe(failures.length === 0 ? 'passed' : 'failed');
    expect(JSON.stringify(report)).not.toContain(DIRECT.endpointHost);
  });

  test.each([
    ['a single worker', { workers: ['a'] }, 'passed'],
    ['a second pod that cannot start', { podFailure: { message: 'b cannot pull' } }, 'failed'],
  ])('%s skips worker traffic', (_, rest, status) => {
    const report = diagnose(evidence(OK, { checked: [worker('a', OK)], ...rest }));
    expect([report.status, report.checks[2]?.status]).toEqual([status, 'skipped']);
  });
});

test('quote makes one short line without controls or addresses', () => {
  expect(quote('dial\n\u001b[2J 10.0.0.1:443\u202e')).toBe('dial [2J (address)');
  expect(quote('x'.repeat(1e6))).toHaveLength(401);
});
