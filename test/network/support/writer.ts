/** A pod that writes through the `kubernetes` Service twice a second, on one connection for as long as that lasts. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ACCOUNT, type Cluster } from './cluster';
import { eventually } from './eventually';

const NAME = 'writer';
/** The policy webhook covers this namespace. */
const NAMESPACE = 'kube-public';

/** curl waits for longer than the tests allow, so that a connection which hangs shows as a gap. */
const SCRIPT = `while true; do
  curl -s -m 20 --rate 2/s --cacert ${ACCOUNT}/ca.crt -H "Authorization: Bearer $(cat ${ACCOUNT}/token)" \\
    --json '{"metadata":{"name":"written"}}' -w '%{stderr}%{http_code}\\n' 2>&1 >/dev/null \\
    "https://$KUBERNETES_SERVICE_HOST/api/v1/namespaces/${NAMESPACE}/configmaps?dryRun=All&fieldManager=w[1-9999]"
done`;

export class Writer {
  constructor(private readonly cluster: Cluster) {}

  /** It runs beside the webhook's pod, on the first worker. */
  async start(): Promise<void> {
    const { cluster } = this;
    const nodeName = await cluster.kubectl('get pod app -o jsonpath={.spec.nodeName}');
    const containers = [{ name: NAME, image: 'images.test/app:1', command: ['sh', '-c', SCRIPT] }];
    const spec = { nodeName, containers, terminationGracePeriodSeconds: 1 };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: NAME }, spec };
    await eventually(() =>
      cluster.kubectl(
        `create rolebinding ${NAME} -n ${NAMESPACE} --clusterrole=edit --serviceaccount=default:default`,
      ),
    );
    await cluster.kubectl('create --validate=false -f -', JSON.stringify(pod));
    await this.awaitWrite();
  }

  async stop(): Promise<void> {
    await this.cluster.kubectl(`delete pod ${NAME}`);
  }

  /** The longest time without a successful write from the start of the action until a write after its end. */
  async longestGapSeconds(action: () => Promise<void>): Promise<number> {
    await this.awaitWrite();
    const start = Date.now();
    await action();
    await this.awaitWrite();
    const times = [start, ...(await this.writesAfter(start))];
    return Math.max(...times.map((time, at) => time - (times[at - 1] ?? time))) / 1000;
  }

  private async awaitWrite(): Promise<void> {
    const now = Date.now();
    await sleep(1_000);
    await eventually(async () => expect(await this.writesAfter(now)).not.toEqual([]));
  }

  /** The log is read on the host, because kubectl needs the gateway. */
  private async writesAfter(since: number): Promise<number[]> {
    const log = await this.cluster.worker.sh(`cat /var/log/pods/default_${NAME}_*/${NAME}/*.log`);
    const writes = log.split('\n').filter((line) => line.endsWith(' 201'));
    return writes.map((line) => Date.parse(line.split(' ')[0] ?? '')).filter((time) => time > since);
  }
}
