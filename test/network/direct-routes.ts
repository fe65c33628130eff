/** Workers that reach their control plane without Quorate. These steps continue network.spec.ts, with two workers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { MEMBERS_MANIFEST, membersManifest } from '../../src/domain/konnectivity/agent-manifests';
import {
  KONNECTIVITY_IMAGES,
  KONNECTIVITY_PORTS,
  EARLIER_IMAGES,
} from '../../src/domain/konnectivity/konnectivity';
import { earlierReviewerConfig, reviewerConfig } from '../../src/domain/konnectivity/token-reviewer';
import type { Cluster } from './support/cluster';
import { eventually } from './support/eventually';
import { startExtraMembers } from './support/extra-members';
import type { Host } from './support/hosts';
import type { Platform, SeparateRole } from './support/platform';
import { Writer } from './support/writer';

const MAX_GAP_SECONDS = 10;
const OUTAGE_MS = 15_000;
const AGENTS = 'get pods -n kube-system -l k8s-app=konnectivity-agent';
const AGENT_PODS = `${AGENTS} -o jsonpath={.items[*].metadata.uid}{.items[*].status.containerStatuses[*].restartCount}`;
const ROLES = ['link', 'kube-gateway'] as const;

const report = (line: string): void => void process.stderr.write(`${line}\n`);

/** Whether the worker's agent has had the same direct connection to the member for longer than a redial takes. */
async function expectDirectAgent(worker: Host, member: Host): Promise<void> {
  const ports = async (): Promise<string[]> =>
    (await worker.sh(`ss -Htn state established dst ${member.address}:${KONNECTIVITY_PORTS.server}`)).match(
      new RegExp(`${worker.address}:\\d+`, 'g'),
    ) ?? [];
  const before = await ports();
  await sleep(3_000);
  expect((await ports()).filter((port) => before.includes(port))).toHaveLength(1);
}

export function describeDirectRoutes(cluster: Cluster, platform: () => Platform): void {
  const { controlPlane, worker, neighbour } = cluster;
  const workers = [worker, neighbour];
  const writer = new Writer(cluster);
  const sql = (query: string, values: unknown[] = []): Promise<object[]> =>
    platform().installation.sql(query, values);
  const agentPods = (): Promise<string> => cluster.kubectl(AGENT_PODS);
  /** A new link reports ready as a standby. Until it has the lease and a handshake, the gateway sends TLS alerts. */
  const startRoles = async (): Promise<void> => {
    await Promise.all(ROLES.map((role) => platform().startRole(role)));
    await eventually(() => cluster.kubectl('get nodes --request-timeout=5s'));
  };
  const expectDirectAgents = (): Promise<void> =>
    eventually(() => Promise.all(workers.map((host) => expectDirectAgent(host, controlPlane))));
  const expectRollout = (state: string): Promise<void> =>
    eventually(async () => {
      const members = await sql('SELECT state FROM fleet_upgrade_clusters WHERE name LIKE $1', [
        `%/${cluster.name}`,
      ]);
      expect(members).toEqual([{ state }]);
    });
  /** Waits until the server has this reviewer and the agents this image, and the API server reaches a kubelet through them. */
  const expectHaproxy = (reviewer: 'earlier' | 'newest', ofAgents: string): Promise<void> =>
    eventually(async () => {
      const configOf = reviewer === 'earlier' ? earlierReviewerConfig : reviewerConfig;
      const running = await controlPlane.sh('find /var/lib/kubelet/pods -name reviewer.cfg -exec cat {} +');
      expect(running).toBe(configOf(['/credentials/service-account.pub']).trim());
      const images = await cluster.kubectl(`${AGENTS} -o jsonpath={.items[*].spec.initContainers[*].image}`);
      expect(images).toBe(`${ofAgents} ${ofAgents}`);
      await cluster.kubectl('rollout status -n kube-system daemonset/konnectivity-agent');
      expect(await cluster.kubectl('logs app')).toContain('hello from the worker');
    });

  afterAll(() => Promise.allSettled(workers.map((host) => host.shareNat(controlPlane, false))));

  test('the check warns of the workers that reach the control plane only through Quorate', () =>
    eventually(async () =>
      expect(await cluster.check()).toMatchObject({
        exitCode: 0,
        warnings: [expect.stringMatching(/depends on Quorate: open UDP 51820 on /)],
      }),
    ));

  test('once they reach it, their agents and pods leave the tunnel without a restart', async () => {
    const before = await agentPods();
    await cluster.installPolicyWebhook('kube-system', 'default');
    await writer.start();
    await Promise.all(workers.map((host) => host.shareNat(controlPlane)));
    await expectDirectAgents();
    expect(await agentPods()).toBe(before);
  });

  test.each([
    ['killed', (role: SeparateRole) => platform().killRole(role)],
    ['frozen', async (role: SeparateRole) => platform().freezeRole(role)],
  ])(
    'with the link and then the gateway %s, a writer behind a fail-closed webhook keeps writing',
    async (how, stop) => {
      const gap = await writer.longestGapSeconds(async () => {
        for (const role of ROLES) {
          await stop(role);
          await sleep(OUTAGE_MS);
        }
        await expect(cluster.kubectl('get nodes --request-timeout=1s')).rejects.toThrow(
          /refused|deadline|timeout/i,
        );
        await Promise.all(ROLES.map((role) => platform().killRole(role)));
        await startRoles();
      });
      report(`with the link and the gateway ${how}, the longest gap between writes was ${gap} s`);
      expect(gap).toBeLessThanOrEqual(MAX_GAP_SECONDS);
    },
  );

  test('a cluster of an earlier release gets the new token reviewer, but keeps its agents while its webhook covers kube-system', async () => {
    // An aborted rollout keeps another from beginning until the cluster is as that release left it.
    await sql(`INSERT INTO fleet_upgrades (id, tenant_id, platform_config_id, state, started_at, ended_at, reason, by,
                                           tenants, stages, soak_seconds, at_once, stop_after)
      SELECT gen_random_uuid(), tenant_id, id, 'Aborted', now(), now(), 'test', 'test', '{}', '{}', 0, 1, 1
      FROM platform_configs ORDER BY wanted_at DESC LIMIT 1`);
    await sql(`INSERT INTO platform_configs (id, tenant_id, revision, wanted_at)
      SELECT '2-none', tenant_id, 2, '2000-01-01' FROM platform_configs LIMIT 1`);
    await sql(
      `UPDATE clusters SET platform_config_id = '2-none', manifests = manifests - $2 WHERE name = $1`,
      [cluster.name, MEMBERS_MANIFEST],
    );
    await sql('UPDATE reconcile_keys SET due_at = now()');
    await expectHaproxy('earlier', EARLIER_IMAGES.upToRevision3.haproxy);
    await eventually(() => cluster.installPolicyWebhook('default'));
    await eventually(async () => {
      await sql('UPDATE reconcile_keys SET due_at = now()');
      expect((await cluster.conditions())['WebhooksSafe']).toContain('system pods');
    });
    await sql(`UPDATE fleet_upgrades SET superseded = true WHERE state = 'Aborted'`);
    await expectRollout('Upgrading');
    await expectHaproxy('newest', EARLIER_IMAGES.upToRevision3.haproxy);
    expect((await cluster.conditions())['KonnectivityUpToDate']).toMatch(/policy would block their new pods/);
    expect(await cluster.kubectl(`${AGENTS} -o jsonpath={..volumes[*].name}`)).not.toContain('members');
  });

  test('without that webhook, the rollout restarts one agent at a time and reboots no machine', async () => {
    // A machine has a new key after each boot.
    const keys = (): Promise<string[]> =>
      Promise.all([controlPlane, ...workers].map((host) => host.sh('wg show siderolink public-key')));
    const before = await keys();
    const ready: number[] = [];
    const gap = await writer.longestGapSeconds(async () => {
      await cluster.kubectl('delete validatingwebhookconfiguration policy');
      await eventually(async () => {
        // A reconcile may reuse a recent probe that still lists the webhook, and the cluster is then idle again.
        if ((await cluster.conditions())['KonnectivityUpToDate']?.includes('would block')) {
          await sql('UPDATE reconcile_keys SET due_at = now()');
        }
        const status = await cluster.kubectl(
          'get -n kube-system daemonset/konnectivity-agent -o jsonpath={.status.numberReady}',
        );
        ready.push(Number(status));
        expect(await cluster.conditions()).not.toHaveProperty('KonnectivityUpToDate');
      });
      await expectRollout('Done');
      await expectDirectAgents();
    });
    await expectHaproxy('newest', KONNECTIVITY_IMAGES.haproxy);
    report(`during the rollout, a Node's kubernetes Service was away for ${gap} s`);
    expect(Math.min(...ready)).toBe(1);
    expect(await keys()).toEqual(before);
    await writer.stop();
  });

  test('a deleted DaemonSet of agents is created again', async () => {
    await cluster.kubectl('delete -n kube-system daemonset/konnectivity-agent');
    await eventually(async () => {
      await sql('UPDATE reconcile_keys SET due_at = now()');
      await cluster.kubectl('rollout status -n kube-system daemonset/konnectivity-agent');
    });
    await expectDirectAgents();
  });

  describe('with three members', () => {
    let members: Host[];
    /** Bypasses the gateway, which sends a TLS alert if a starved link needs more than 3 seconds to connect. */
    const kubectlAt = ({ address }: Host, args: string, input?: string): Promise<string> =>
      cluster.kubectlAt(address, args, input);
    const expectLogsThroughEach = (): Promise<void> =>
      eventually(async () => {
        for (const member of members) {
          expect(await kubectlAt(member, 'logs app')).toContain('hello from the worker');
        }
      });

    test('a worker that reaches only one serves logs through each API server', async () => {
      const before = await agentPods();
      members = [controlPlane, ...(await startExtraMembers(controlPlane, 6))];
      await Promise.all(members.map((host) => host.admitSuite()));
      // Otherwise the other worker's agent would serve the logs.
      await worker.shareNat(neighbour, false);
      const { content } = membersManifest(members.map(({ address }) => address));
      await cluster.kubectl('apply --validate=false -f -', content);
      await eventually(() =>
        expect(worker.sh('cat /var/lib/kubelet/pods/*/volumes/*/config/members')).resolves.toMatch(/\n.*\n/),
      );
      await expectLogsThroughEach();
      await eventually(() => expectDirectAgent(worker, controlPlane));
      expect(await agentPods()).toBe(before);
    });

    test('once it reaches all, each API server serves logs without the link and the gateway', async () => {
      await Promise.all(members.slice(1).map((host) => host.shareNat(worker)));
      await eventually(() => Promise.all(members.map((member) => expectDirectAgent(worker, member))));
      await Promise.all([platform().killRole('link'), platform().killRole('kube-gateway')]);
      await expectLogsThroughEach();
    });

    test('members that leave the list lose their connections, and no agent restarts', async () => {
      await startRoles();
      const before = await kubectlAt(controlPlane, AGENT_PODS);
      await controlPlane.sh('nft delete table ip6 spread');
      const { content } = membersManifest([controlPlane.address]);
      await kubectlAt(controlPlane, 'apply --validate=false -f -', content);
      for (const extra of members.slice(1)) {
        await eventually(() =>
          expect(worker.sh(`ss -Htn state established dst ${extra.address}`)).resolves.toBe(''),
        );
        await extra.sh('kill -KILL $(busybox pidof kube-apiserver)');
      }
      await worker.shareNat(neighbour);
      await expectDirectAgents();
      expect(await kubectlAt(controlPlane, AGENT_PODS)).toBe(before);
    });
  });
}
