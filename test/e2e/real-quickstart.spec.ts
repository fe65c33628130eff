/** The README's commands, with real kubectl and helm against a real control plane. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellBlocks } from '../support/shell-blocks';
import { AS_RELEASED, READY_MS, until, type Installation } from './support/installation';
import { readStarter, shell, startRealInstallation, STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

let installation: Installation;
beforeAll(async () => {
  installation = await startRealInstallation(AS_RELEASED);
});
afterAll(() => installation.remove());

const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
const read = (file: string): string => readFileSync(join(__dirname, '../..', file), 'utf8');
const prints = (script: string, expected: string): Promise<boolean> =>
  until(script, READY_MS, async () => {
    expect(await sh(script)).toBe(expected);
    return true;
  });
const WEB_PHASES = "kubectl get pods -l app=web -o 'jsonpath={.items[*].status.phase}'";

test("the README's commands end with Running pods and no warning, and only the start message mentions the older Kubernetes", async () => {
  const blocks = shellBlocks(read('README.md')).filter((block) => /^kubectl /m.test(block));
  const output = await sh(`exec 2>&1\n${blocks.join('').replace(/^alias .*/m, '')}`);
  expect(output).toContain('STATUS: deployed');
  expect(output).not.toContain('has no workers');
  expect(output.match(/^web-\S+ +1\/1 +Running/gm)).toHaveLength(2);
  // Support for the default Talos ends some day, whatever this release does.
  expect(
    output
      .split('\n')
      .filter((line) => /warning/i.test(line) && !line.includes('Community support of Talos')),
  ).toEqual([]);
  expect(installation.output.match(/community support has ended/g)).toHaveLength(1);
  expect(installation.output).not.toContain('do not pass --');
  const { gitVersion } = JSON.parse(await sh('kubectl get --raw /version')) as { gitVersion: string };
  expect(gitVersion).toBe('v1.34.3');
  expect(installation.output).toContain(`real etcd and Kubernetes ${gitVersion.slice(1)}`);
  await prints("kubectl get replicasets -l app=web -o 'jsonpath={.items[*].status.replicas}'", '2');
});

test.each([
  ['shop', "the README's template", /```yaml\n(.*?)```/s.exec(read('README.md'))?.[1] ?? '', 'IPv4'],
  ['demo-dual-stack', 'the dual-stack starter', readStarter('dual-stack.yaml'), 'IPv4 IPv6'],
])('%s, from %s, has a real control plane that schedules a pod', async (name, _, template, families) => {
  const output = await sh(
    `quorate template sync -f template --wait >&2
     export KUBECONFIG=$PWD/${name}.kubeconfig
     quorate cluster kubeconfig ${name} > $KUBECONFIG
     kubectl create deployment web --image nginx >&2
     kubectl wait --for condition=Available deployment/web --timeout 4m >&2
     kubectl expose deployment web --port 80 -o 'jsonpath={.spec.ipFamilies[*]}' \\
       --overrides '{"spec": {"ipFamilyPolicy": "PreferDualStack"}}'
     quorate cluster delete ${name} --confirm ${name} --wait >&2`,
    { template },
  );
  expect(output).toBe(families);
});

test('a service-account token has the permissions of its role, and no others', async () => {
  await sh(`kubectl create serviceaccount reader
    kubectl create rolebinding reader --clusterrole view --serviceaccount default:reader`);
  await sh('kubectl config set-credentials reader --token "$(kubectl create token reader)"');
  await prints('kubectl --user reader get service web -o name', 'service/web');
  await expect(sh('kubectl --user reader get secrets')).rejects.toThrow(/Forbidden.*default:reader/);
});

test('a CRD is served, and its schema is enforced', async () => {
  const crd = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Widget, plural: widgets }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, properties: { size: { type: integer } } } }`;
  const widget = (size: string): string =>
    `apiVersion: example.com/v1\nkind: Widget\nmetadata: { name: a }\nsize: ${size}`;
  await sh('kubectl apply -f crd', { crd, good: widget('3'), bad: widget('large') });
  await prints('kubectl apply -f good -o jsonpath={.size}', '3');
  await expect(sh('kubectl apply -f bad')).rejects.toThrow('must be of type integer');
});

test('on a patched worker of an offered class, pods become ready, and helm --wait, a job and a drain finish', async () => {
  const template = `${readStarter('managed-xs.yaml')}---
kind: Workers
name: spot-workers
machineClass: { name: small, size: 1 }
patches:
  - name: pool
    inline:
      machine:
        nodeLabels: { pool: spot }
        kubelet: { extraConfig: { registerWithTaints: [{ key: spot, effect: PreferNoSchedule }] } }
`;
  await sh(
    `quorate template sync -f template --accept destroy --wait
     helm install awaited ./hello --wait
     kubectl create job once --image busybox
     kubectl wait --for condition=Complete job/once --timeout 4m`,
    { template },
  );
  await prints(WEB_PHASES, 'Running Running');
  await prints(
    "kubectl get endpointslices -l kubernetes.io/service-name=web -o 'jsonpath={..conditions.ready}'",
    'true true',
  );
  await expect(sh('kubectl logs deployment/web')).rejects.toThrow('simulated-nodes-run-no-containers');
  await sh("kubectl drain -l '!node-role.kubernetes.io/control-plane' --ignore-daemonsets --timeout 4m");
  await prints(WEB_PHASES, 'Pending Pending');
});

test("the worker's kubelet acts as its own Node, with the template's label and taint", async () => {
  await prints(
    'kubectl get nodes -l pool=spot -o \'jsonpath={..taints[?(@.key=="spot")].effect}\'',
    'PreferNoSchedule',
  );
  const audit = await sh('grep -rhF /kube-node-lease/ --include "audit*.log" "$QUORATE_DATA_DIR/simulator"');
  expect(audit).toMatch(/"username":"system:node:[^"]*workers/);
});

test('during a CA rotation the API server rejects no kubelet', async () => {
  await sh(`quorate cluster rotate-ca demo-xs --reason test --confirm demo-xs --wait --timeout 12m
    quorate cluster kubeconfig demo-xs > kubeconfig
    kubectl wait --for condition=Ready nodes --all`);
  const log = readFileSync(join(installation.dir, 'logs/simulator.log'), 'utf8');
  expect(log.match(/kubelet: .*HTTP 40[13].*/g) ?? []).toEqual([]);
});

test('no control-plane process survives SIGKILL of the installation, and the cluster comes back', async () => {
  const processes = (): string[] =>
    execFileSync('ps', ['-eww', '-o', 'args'], { encoding: 'utf8', maxBuffer: 1 << 26 })
      .split('\n')
      .filter((line) => line.includes(join(installation.dir, 'simulator')));
  for (const program of ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) {
    expect(processes().join()).toContain(`/${program} --`);
  }
  installation.kill('simulator');
  installation.kill('supervisor');
  try {
    await until('the processes have ended', READY_MS, () => processes().length === 0 || undefined);
  } finally {
    await installation.boot();
  }
  await prints('kubectl get widget a -o jsonpath={.size}', '3');
});
