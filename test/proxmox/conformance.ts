/** The provider conformance check, with the agent in this process. */
import { credentials } from '@grpc/grpc-js';
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { RunningAgent } from '../../src/agent/check/agent-command';
import { ProviderCheck } from '../../src/agent/check/check-provider';
import { CheckStage } from '../../src/agent/check/check-stage';
import { LocalLink } from '../../src/agent/check/local-link';
import { LocalProviderService } from '../../src/agent/check/local-provider-service';
import { PROMISE_NAMES } from '../../src/agent/check/promises';
import { networkOf } from '../../src/agent/providers/proxmox/address-range';
import { ProxmoxProvider } from '../../src/agent/providers/proxmox/proxmox-provider';
import { Agent } from '../../src/agent/sdk/agent';
import { AgentLog } from '../../src/agent/sdk/agent-log';
import type { InventoryMachine, LeasedWork, WorkRequest } from '../../src/agent/sdk/infra-provider';
import { ProvisionRequest, ProvisionServiceClient } from '../../src/generated/proto/talos/link/link';
import { SITE, type Lab } from './lab';

const LIMITS = {
  callMs: 150_000,
  machineMs: 900_000,
  certificateMs: 10_000,
  leaseSeconds: 10,
  outageMs: 1_000,
};

/** Makes the first call of SideroLink for a machine whose VM runs, as Talos would. */
class SimulatedJoins extends ProxmoxProvider {
  override provision(work: LeasedWork): Promise<InventoryMachine> {
    const { request, signal } = work;
    const target = { requestId: request.id, machineRef: `proxmox.${SITE}.${request.id}` };
    const joinedMachineId = async (): Promise<string | undefined> => {
      if ((await this.powerControl.state(target, signal)) === 'running') {
        await callLink(request);
      }
      return work.joinedMachineId();
    };
    return super.provision({ ...work, joinedMachineId });
  }
}

async function callLink({ id, join }: WorkRequest): Promise<void> {
  const { host, searchParams } = new URL(/^apiUrl: (.+)$/m.exec(join?.configDocuments ?? '')?.[1] ?? '');
  const client = new ProvisionServiceClient(host, credentials.createInsecure());
  const request = ProvisionRequest.create({ nodeUuid: id, joinToken: searchParams.get('jointoken') ?? '' });
  await new Promise((resolve) => client.provision(request, resolve));
  client.close();
}

/** @param link is where real machines join. Without it, their joins are simulated. */
export async function checkConformance(lab: Lab, link?: string): Promise<void> {
  const dir = mkdtempSync(path.join(tmpdir(), 'quorate-proxmox-'));
  const service = await LocalProviderService.create();
  service.link = new LocalLink();
  await service.link.listen(link ?? '127.0.0.1:0');
  await service.arrive();
  const caFile = path.join(dir, 'ca.pem');
  writeFileSync(caFile, service.caPem);
  // The stage's last address serves as a service address.
  const { addresses, prefixLength } = lab.options.range;
  const withRange = lab.optionsWith({
    PROXMOX_ADDRESSES: `${addresses[0]}-${addresses.at(-2)}/${prefixLength}`,
    PROXMOX_SERVICE_ADDRESSES: `${addresses.at(-1)}-${addresses.at(-1)}`,
    PROXMOX_SERVICE_CIDRS: networkOf(`${addresses[0]}/${prefixLength}`),
  });
  const options = { ...withRange, pollMs: lab.pollMs };
  const start = (state: string): RunningAgent => {
    const agent = new Agent({
      provider:
        link === undefined
          ? new SimulatedJoins({ ...options, firewallDelayMs: 0 }, lab.connect(options))
          : new ProxmoxProvider(options, lab.connect(options)),
      endpoint: service.endpoint,
      caFile,
      joinToken: service.joinToken,
      name: 'check',
      softwareVersion: '1.0.0',
      stateDir: path.join(dir, state),
      log: new AgentLog(() => undefined),
      inventoryMs: Math.max(500, lab.pollMs * 10),
      drainMs: 0,
    });
    agent.start();
    return { ended: undefined, kill: () => agent.stop(), stop: () => agent.stop() };
  };
  try {
    const stage = new CheckStage(service, { ...LIMITS, retryMs: lab.pollMs * 5 }, start);
    const verdicts = await new ProviderCheck(stage, () => undefined).run();
    assert.deepEqual(
      verdicts.filter(({ is }) => is !== 'kept'),
      [],
    );
    assert.equal(verdicts.length, PROMISE_NAMES.length);
    assert.deepEqual(await lab.vms(), []);
    assert.deepEqual(
      (await lab.isos()).filter((iso) => iso.includes(`join-${SITE}`)),
      [],
    );
  } finally {
    service.goAway();
    service.link.close();
    rmSync(dir, { recursive: true });
  }
}
