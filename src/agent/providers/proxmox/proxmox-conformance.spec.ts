import { credentials } from '@grpc/grpc-js';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { uuidOf, type FakeVm, type Iso } from '../../../../test/fakes/proxmox/cluster';
import { FakeProxmox } from '../../../../test/fakes/proxmox/fake-proxmox';
import { readDrives } from '../../../../test/fakes/proxmox/read-drives';
import { ProvisionRequest, ProvisionServiceClient } from '../../../generated/proto/talos/link/link';
import type { RunningAgent } from '../../check/agent-command';
import { ProviderCheck } from '../../check/check-provider';
import { CheckStage } from '../../check/check-stage';
import { LocalLink } from '../../check/local-link';
import { LocalProviderService } from '../../check/local-provider-service';
import { PROMISE_NAMES } from '../../check/promises';
import { Agent } from '../../sdk/agent';
import { AgentLog } from '../../sdk/agent-log';
import { ProxmoxProvider } from './proxmox-provider';

const LIMITS = {
  callMs: 60_000,
  machineMs: 60_000,
  certificateMs: 10_000,
  leaseSeconds: 10,
  outageMs: 1_000,
  retryMs: 50,
};

/** Makes the first call of SideroLink with the URL in the VM's user data, as Talos does. */
async function callLink(vm: FakeVm, drives: readonly Iso[]): Promise<void> {
  const apiUrl = /^apiUrl: (.+)$/m.exec(readDrives(drives)?.files['user-data'] ?? '')?.[1];
  if (apiUrl !== undefined) {
    const { host, searchParams } = new URL(apiUrl);
    const client = new ProvisionServiceClient(host, credentials.createInsecure());
    const request = ProvisionRequest.create({
      nodeUuid: uuidOf(vm),
      joinToken: searchParams.get('jointoken') ?? '',
    });
    await new Promise((resolve) => client.provision(request, resolve));
    client.close();
  }
}

it('the provider on a fake Proxmox passes every conformance check, and leaves no VM and no join ISO', async () => {
  const dir = mkdtempSync(path.join(tmpdir(), 'quorate-proxmox-'));
  const nothing = async (): Promise<void> => undefined;
  const fake = await FakeProxmox.start({ start: callLink, stop: nothing, destroy: nothing });
  // A machine that joined for an earlier lease holder is finished only once it has been up for some minutes.
  fake.beforeCall = () => fake.vms.forEach((vm) => (vm.uptimeSeconds += 60));
  const service = await LocalProviderService.create();
  service.link = new LocalLink();
  await service.link.listen('127.0.0.1:0');
  await service.arrive();
  const caFile = path.join(dir, 'ca.pem');
  writeFileSync(caFile, service.caPem);
  const start = (state: string): RunningAgent => {
    const agent = new Agent({
      provider: new ProxmoxProvider({ ...fake.options(), site: 'check', pollMs: 5, firewallDelayMs: 0 }),
      endpoint: service.endpoint,
      caFile,
      joinToken: service.joinToken,
      name: 'check',
      softwareVersion: '1.0.0',
      stateDir: path.join(dir, state),
      log: new AgentLog(() => undefined),
      inventoryMs: 500,
      drainMs: 0,
    });
    agent.start();
    return { ended: undefined, kill: () => agent.stop(), stop: () => agent.stop() };
  };
  try {
    const verdicts = await new ProviderCheck(new CheckStage(service, LIMITS, start), () => undefined).run();
    expect(verdicts.filter(({ is }) => is !== 'kept')).toEqual([]);
    expect(verdicts).toHaveLength(PROMISE_NAMES.length);
    const isos = fake.hosts.flatMap((host) => [...host.isos.keys()]);
    expect([fake.vms.size, isos.filter((volume) => volume.includes('join'))]).toEqual([0, []]);
  } finally {
    service.goAway();
    service.link.close();
    await fake.close();
    rmSync(dir, { recursive: true });
  }
});
