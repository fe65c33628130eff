/** The provider agents that offer the machines under test to the installation. */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Agent } from '../../src/agent/sdk/agent';
import { AgentLog } from '../../src/agent/sdk/agent-log';
import type { InfraProvider } from '../../src/agent/sdk/infra-provider';
import type { Installation } from '../e2e/support/installation';
import { identifyMachine, type TalosMachine } from './machines';
import { tenantAddresses, type SuiteOptions } from './options';
import { inventoryProvider, PoolProvider } from './providers';

/** `platform` hosts managed control planes, and `demo-lab` is the demo tenant's provider. */
type ProviderName = 'platform' | 'demo-lab';

export function startAgents(
  installation: Installation,
  machines: readonly TalosMachine[],
  options: SuiteOptions,
): Agent[] {
  const own = machines.filter(({ address }) => tenantAddresses(options).includes(address));
  const pool = machines.filter((machine) => !own.includes(machine));
  return [
    startAgent(installation, 'demo-lab', inventoryProvider(own)),
    ...(options.managed
      ? [startAgent(installation, 'platform', new PoolProvider(pool, identifyMachine))]
      : []),
  ];
}

function startAgent(installation: Installation, name: ProviderName, provider: InfraProvider): Agent {
  const { dir, port, quickstart } = installation;
  const { joinTokens } = JSON.parse(readFileSync(join(dir, 'secrets.json'), 'utf8')) as {
    joinTokens: Record<ProviderName, string>;
  };
  const agent = new Agent({
    provider,
    endpoint: `${new URL(quickstart.url).hostname}:${port + 1}`,
    caFile: join(dir, 'provider-ca.pem'),
    joinToken: joinTokens[name],
    name: 'talos-test',
    softwareVersion: '0.1.0',
    stateDir: join(dir, 'agents', name),
    log: new AgentLog((line) => appendFileSync(join(dir, 'logs', `agent-${name}.log`), line)),
  });
  agent.start();
  return agent;
}
