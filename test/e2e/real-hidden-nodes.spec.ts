/** Without the setting that `npm start` adds for simulated machines, a tenant gets no pod onto the platform's machines. */
import type { Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

let installation: Installation;
beforeAll(async () => {
  installation = await startRealInstallation({ CONTROL_PLANE_NODES: '' });
});
afterAll(() => installation.remove());

/** An ordinary node agent: it tolerates every taint and mounts the host. */
const NODE_AGENT = `
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: node-agent }
spec:
  selector: { matchLabels: { app: node-agent } }
  template:
    metadata: { labels: { app: node-agent } }
    spec:
      tolerations: [{ operator: Exists }]
      volumes: [{ name: host, hostPath: { path: / } }]
      containers:
        - name: agent
          image: busybox
          securityContext: { privileged: true }
          volumeMounts: [{ name: host, mountPath: /host }]
`;

test('a privileged DaemonSet that tolerates every taint runs only on the workers', async () => {
  await shell(
    installation,
    `quorate cluster create shop --recommended --wait
     quorate cluster kubeconfig shop --file kubeconfig
     kubectl -n kube-system apply -f agent.yaml
     kubectl -n kube-system rollout status daemonset/node-agent --timeout 10m`,
    { 'agent.yaml': NODE_AGENT },
  );
  const nodesOf = async (selector: string): Promise<string[]> => {
    const script = `kubectl -n kube-system get pods -l ${selector} -o 'jsonpath={.items[*].spec.nodeName}'`;
    return (await shell(installation, script)).split(' ');
  };
  const worker = expect.stringMatching(/^shop-workers-/);
  expect(await nodesOf('app=node-agent')).toEqual([worker, worker]);
  expect(await nodesOf('k8s-app=konnectivity-agent')).toEqual([worker, worker]);
});
