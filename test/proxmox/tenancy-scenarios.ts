/** Scenarios about sharing hosts and storage with tenants and other guests. They need only the API token. */
import assert from 'node:assert/strict';
import { readRelease } from '../../src/agent/providers/proxmox/read-host';
import { getsAgentChannel, propertyOf } from '../../src/agent/providers/proxmox/vm-config';
import type { Scenario } from './scenarios';

export const TENANCY_SCENARIOS: Readonly<Record<string, Scenario>> = {
  "a running VM has the guest agent's channel and its bridge's MTU": async (lab) => {
    const { vm } = await lab.create();
    assert.equal(propertyOf((await vm.config()).net0, 'mtu'), '1');
    const { status, agent } = await vm.get<{ status: string; agent?: number }>('/status/current');
    const hasChannel = getsAgentChannel(await readRelease(lab.api, vm.place.host));
    assert.deepEqual([status, agent === 1], ['running', hasChannel]);
  },
};
