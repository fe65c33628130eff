/** A provider agent that lists the machines under test in the demo tenant's inventory. */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Agent } from '../../src/agent/sdk/agent';
import { AgentLog } from '../../src/agent/sdk/agent-log';
import { ProviderError } from '../../src/agent/sdk/infra-provider';
import type { Installation } from '../e2e/support/installation';
import type { TalosMachine } from './machines';

export function startInventoryAgent(installation: Installation, machines: readonly TalosMachine[]): Agent {
  const { dir, port, quickstart } = installation;
  const { joinTokens } = JSON.parse(readFileSync(join(dir, 'secrets.json'), 'utf8')) as {
    joinTokens: { 'demo-lab': string };
  };
  const inventory = machines.map(({ uuid, address }) => ({
    machineRef: uuid,
    machineId: uuid,
    addresses: [address],
  }));
  const refuse = (): Promise<never> =>
    Promise.reject(
      new ProviderError('INVALID_CONFIG', 'This provider only lists existing machines.', {
        retryable: false,
      }),
    );
  const agent = new Agent({
    provider: { list: () => Promise.resolve(inventory), provision: refuse, deprovision: refuse },
    endpoint: `${new URL(quickstart.url).hostname}:${port + 1}`,
    caFile: join(dir, 'provider-ca.pem'),
    joinToken: joinTokens['demo-lab'],
    name: 'talos-test',
    softwareVersion: '0.1.0',
    stateDir: join(dir, 'agents', 'talos-test'),
    log: new AgentLog((line) => appendFileSync(join(dir, 'logs', 'agent.log'), line)),
  });
  agent.start();
  return agent;
}
