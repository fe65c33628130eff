import { resourceOf } from '../../../../test/fakes/talos-server';
import {
  cluster,
  configured,
  talos,
  target,
  useTalosMachines,
} from '../../../../test/support/talos-machines';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { MemoryResponse } from '../../../generated/proto/talos/machine/machine';

useTalosMachines();

const kernel = (at: string, text: string): object => ({
  bytes: Buffer.from(`kern:     err: [2026-01-01T00:${at}.123456789Z]: ${text}\n`),
});
const kill = (pid: number, name: string): string =>
  `Memory cgroup out of memory: Killed process ${pid} (${name}) total-vm:2713964kB, anon-rss:1291340kB`;

const statusOf = (exitCode: number, finishedAt: Date): unknown =>
  resourceOf(
    `containerStatuses:
    - name: kube-apiserver
      image: registry.k8s.io/kube-apiserver:v1.34.3
      lastState:
        terminated: {exitCode: ${exitCode}, finishedAt: "${finishedAt.toISOString()}", reason: Error}`,
    'kube-system/kube-apiserver-cp-1',
  );

const ANSWERS = {
  ...configured,
  'StaticPods.kubernetes.talos.dev': resourceOf('kind: Pod', 'kube-apiserver'),
  memory: MemoryResponse.fromPartial({ messages: [{ meminfo: { memtotal: 2000n, memavailable: 500n } }] }),
  dmesg: [
    kernel('01:00', kill(4100, 'kube-apiserver')),
    kernel('01:00', kill(4100, 'kube-apiserver')),
    kernel('02:00', kill(4200, 'cluster-autosca')),
    kernel('05:00', kill(4300, 'kube-apiserver')),
  ],
};

async function probe(answers: object, watchesMemory: boolean): Promise<MachineFacts> {
  const { endpoint } = await cluster({ ...ANSWERS, ...answers });
  return talos.probe({ ...target(endpoint, 'control-plane'), watchesMemory });
}

test.each([
  ['/usr/local/bin/kube-apiserver --secure-port=6443', ['01:00.123', '03:00.000', '05:00.123']],
  ['/usr/local/bin/kube-scheduler --config=/system/config', ['01:00.123', '05:00.123']],
])("after Talos killed %s, a probe lists each of the API server's kills once", async (command, times) => {
  const action = resourceOf(
    `score: 1e+09\nprocesses:\n    - ${command}`,
    '0',
    new Date('2026-01-01T00:03:00Z'),
  );
  expect(await probe({ 'OOMActions.talos.dev': action }, true)).toMatchObject({
    memoryRatio: 0.75,
    apiServerKills: times.map((time) => `2026-01-01T00:${time}Z`),
  });
});

test.each([
  ['was just killed', true, 137, 0],
  ['was killed an hour ago', false, 137, 3_600_000],
  ['just exited by itself', false, 1, 0],
])('if the API server %s, a probe reads the memory unasked: %s', async (_what, isRead, exitCode, agoMs) => {
  const status = statusOf(exitCode, new Date(Date.now() - agoMs));
  const facts = await probe({ 'StaticPodStatuses.kubernetes.talos.dev': status }, false);
  expect(facts.containers).toHaveProperty('kube-apiserver');
  expect('apiServerKills' in facts).toBe(isRead);
});
