/** Scenarios about strict isolation. The others run without it, so that its rules hide no gap in theirs. */
import assert from 'node:assert/strict';
import { findStorage, readStorages } from '../../src/agent/providers/proxmox/read-host';
import { GIB } from '../../src/agent/providers/proxmox/vm-config';
import type { Isolation } from '../../src/agent/sdk/infra-provider';
import { createFrameSite } from './fault-scenarios';
import { EGRESS_FRAMES, egressSettings, STRICT } from './frames/egress-table';
import { FRAMES } from './frames/frame-table';
import type { HostFaults } from './host-faults';
import { NEVER } from './lab';
import type { Scenario } from './scenarios';

const PERMISSIVE: Isolation = { isStrict: false, endpoints: [] };

export const STRICT_SCENARIOS: Readonly<Record<string, Scenario<[HostFaults]>>> = {
  'strict isolation closes private networks to existing machines, and permissive isolation opens them':
    async (lab, faults) => {
      const { gateway } = lab.options;
      if (!/^(10|172\.(1[6-9]|2\d|3[01])|192\.168)\./.test(gateway)) {
        return 'it needs machines in a private subnet';
      }
      const { site, provider } = await createFrameSite(lab, egressSettings(gateway));
      await provider.serviceAddresses?.assign([{ address: site.serviceAddress, clusterId: 'first' }], NEVER);
      const rounds = [
        { isolation: STRICT, table: [...FRAMES, ...EGRESS_FRAMES] },
        { isolation: PERMISSIVE, table: EGRESS_FRAMES.map((one) => ({ ...one, arrives: true })) },
      ];
      for (const { isolation, table } of rounds) {
        provider.useIsolation(isolation);
        const audit = await lab.audit(provider);
        const arrived = await faults.sendFrames(site, table);
        const wrong = table
          .filter(({ title, arrives }) => arrived[title] !== arrives)
          .map(({ title }) => title);
        assert.deepEqual({ wrong, ...audit }, { wrong: [], isIsolated: true, problem: '' });
      }
      return undefined;
    },

  'a machine that was created under strict isolation keeps its rules while an agent starts': async (lab) => {
    const settings = egressSettings(lab.options.gateway);
    const provider = lab.newProvider(settings);
    provider.useIsolation(STRICT);
    const { vm } = await lab.create({}, provider);
    const before = await vm.get('/firewall/rules');
    assert.match(JSON.stringify(before), /"169\.254\.0\.0\/16"/);
    for (const agent of [provider, lab.newProvider(settings)]) {
      assert.deepEqual(await lab.audit(agent), { isIsolated: true, problem: '' });
      assert.deepEqual(await vm.get('/firewall/rules'), before);
    }
  },

  'under strict isolation, a thin storage whose whole size is promised takes only a repair': async (lab) => {
    const { storage } = lab.options;
    const { vm } = await lab.create();
    const { host } = vm.place;
    const { type = '', total = 0 } = findStorage(await readStorages(lab.api, host), storage, 'images') ?? {};
    if (!['dir', 'lvmthin'].includes(type)) {
      return 'it needs a storage of type dir or lvmthin';
    }
    await vm.stop();
    await vm.configure({ scsi1: `${storage}:${Math.floor(total / GIB)}` });
    const there = { closedFailureDomains: (await lab.hosts()).filter((other) => other !== host) };
    const provider = lab.newProvider();
    provider.useIsolation(STRICT);
    await assert.rejects(lab.create(there, provider), {
      code: 'CAPACITY_DEPLETED',
      message: /PROXMOX_DISK_OVERCOMMIT=1\b/,
    });
    await lab.create({ ...there, isRepair: true }, provider);
    provider.useIsolation(PERMISSIVE);
    assert.equal((await lab.create(there, provider)).vm.place.host, host);
    return undefined;
  },
};
