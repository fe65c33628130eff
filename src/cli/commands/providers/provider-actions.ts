import { type Session, secondsFlag } from '../session';
import { type WatchFlags, showList } from '../../watch/show';
import { noProviders, featuresOf } from '../machines/machine-hints';
import { providerAgentShape, providerShape, providerStateText } from '../../output/shapes';
import { printList, printOne, printText, type ListShape } from '../../output/print-result';
import type { JoinToken, ProviderDetails } from '../../api/api-types';
import { relativeAge } from '../../output/relative-age';
import { TYPES_WITH_CHOICE } from '../../../domain/shared/isolation-choice';
import { usageError } from '../../cli-error';
import { providerCapacityLines } from '../capacity/capacity-actions';
import { printPreview } from '../moves/provider-preview';
import type { DryRunFlags } from '../templates/run-change';

export async function listProviders(session: Session, flags: WatchFlags): Promise<void> {
  const read = () => session.api.list('providers');
  const none = noProviders(await featuresOf(session));
  await showList(
    session,
    { kinds: ['Provider'], read, shape: (now) => ({ ...providerShape(now), none }) },
    flags,
  );
}

function rangeLines({ serviceAddresses: range }: ProviderDetails): string[] {
  return range
    ? [
        `Service addresses: ${range.first}-${range.last}; ${range.assigned} assigned, ${range.resting} resting, ${range.free} free`,
      ]
    : [];
}

function isolationLines({ name, type, isolation }: ProviderDetails): string[] {
  const undecided = `permissive until you choose: quorate provider set-isolation ${name} strict`;
  return TYPES_WITH_CHOICE.includes(type ?? '') ? [`Isolation: ${isolation ?? undecided}`] : [];
}

/** Only the platform's operators see circuit breakers. */
async function breakerLines({ api }: Session, { name, hidden }: ProviderDetails): Promise<string[]> {
  if (!hidden) {
    return [];
  }
  const { breakers } = await api.get('/remediation-breakers', { query: { provider: name } });
  return breakers.map(
    ({ scope }) => `Automatic remediation is paused for ${scope}; see quorate platform breakers`,
  );
}

export async function getProvider(session: Session, name: string): Promise<void> {
  const provider = await session.api.get('providers/{name}', { name });
  const { loss, type, aliases, abilities, failureDomains, openRequests, lastError, agentCommand } = provider;
  const { rollout, machineClasses } = provider;
  const fleet = provider.hidden ? await session.api.get('/fleet/capacity') : undefined;
  const capacity = fleet?.providers.find((one) => one.name === name);
  const machines = failureDomains.map(
    (one) => `${one.machines}${one.name === null ? '' : ` in ${one.name}`}`,
  );
  const lines = [
    `${name}: ${providerStateText(provider)}`,
    ...(await breakerLines(session, provider)),
    ...(loss === null ? [] : [`Declared lost by ${loss.by}, and succeeded by ${loss.to}: ${loss.reason}`]),
    ...(rollout === null
      ? []
      : [`Progress: ${rollout.message || 'starting'}; see quorate fleet upgrade clusters ${rollout.id}`]),
    ...(aliases.length === 0 ? [] : [`Aliases: ${aliases.join(', ')}`]),
    ...(machineClasses.length === 0 ? [] : [`Machine classes: ${machineClasses.join(', ')}`]),
    ...(capacity === undefined
      ? []
      : [...providerCapacityLines(capacity), `Clusters: quorate fleet clusters --provider ${name}`]),
    `Type: ${type ?? 'not reported'}`,
    `Abilities: ${abilities.join(', ') || 'none reported'}`,
    ...isolationLines(provider),
    `Machines: ${machines.join(', ') || '0'}`,
    ...rangeLines(provider),
    `Open requests: ${openRequests}`,
    `Last error: ${lastError === null ? 'none' : `${lastError.source}: ${lastError.message}`}`,
    `Add an agent, with the settings of its type:\n  ${agentCommand}`,
  ];
  await printOne(
    session,
    { ...provider, capacity },
    providerShape(session.now),
    () => `${lines.join('\n')}\n`,
  );
}

export async function createProvider(
  session: Session,
  name: string,
  flags: { readonly alias?: string },
): Promise<void> {
  const body = { name, ...(flags.alias === undefined ? {} : { alias: flags.alias }) };
  const created = await session.api.post('providers', { body });
  await printOne(session, created, providerShape(session.now));
  session.terminal.err(`Next: quorate provider token ${name}\n`);
}

export async function setIsolation(session: Session, name: string, isolation: string): Promise<void> {
  const provider = await session.api.post('providers/{name}:set-isolation', { name, body: { isolation } });
  const text = `${name} has ${isolation} isolation. Its agents apply that within a minute.\n`;
  await printOne(session, provider, providerShape(session.now), () => text);
}

export async function pointAlias(
  session: Session,
  alias: string,
  provider: string,
  flags: DryRunFlags,
): Promise<void> {
  if (flags.dryRun === true) {
    return printPreview(session, provider, { action: 'alias', alias });
  }
  const { terminal, api } = session;
  await api.put('/fleet/provider-aliases/{name}', { name: alias, body: { provider } });
  terminal.err(
    `New control planes with the alias ${alias} now go to ${provider}. Existing ones stay until they are moved.\n`,
  );
}

export async function deleteProvider(session: Session, name: string, flags: DryRunFlags): Promise<void> {
  if (flags.dryRun === true) {
    return printPreview(session, name, { action: 'delete' });
  }
  const { terminal, api } = session;
  const isOperator = (await api.get('/whoami')).role.startsWith('platform-');
  await api.delete(isOperator ? '/fleet/providers/{name}' : 'providers/{name}', { name });
  terminal.err(`Deleted the provider ${name}\n`);
}

export async function listAgents(session: Session, name: string): Promise<void> {
  const { items } = await session.api.get('providers/{name}/agents', { name });
  await printList(session, items, providerAgentShape(session.now));
}

export async function revokeAgent(
  { terminal, api }: Session,
  provider: string,
  agent: string,
): Promise<void> {
  await api.delete('providers/{name}/agents/{agent}', { name: provider, agent });
  terminal.err(`Revoked the agent ${agent} of ${provider}\n`);
  const { items } = await api.get('providers/{name}/agents', { name: provider });
  const affected = items.filter(({ joinTokenRevoked }) => joinTokenRevoked);
  if (!affected.some(({ name }) => name === agent)) {
    return;
  }
  const running = affected.filter(({ revokedAt }) => revokedAt === null).map(({ name }) => name);
  terminal.err(
    'The join token that it used is revoked too. If you have given it another since, revoke that as well.\n',
  );
  if (running.length > 0) {
    terminal.err(
      `These agents keep working, but need a new join token at their next start, unless they keep their state directory: ${running.join(', ')}\n`,
    );
  }
  const { tenant } = await api.target();
  terminal.err(
    `Next: quorate provider token ${provider} --tenant ${tenant}, or replace the join token in the installation's settings\n`,
  );
}

export async function createJoinToken(
  session: Session,
  name: string,
  flags: { readonly ttl: string },
): Promise<void> {
  const ttlSeconds = secondsFlag('--ttl', flags.ttl);
  const created = await session.api.post('providers/{name}/join-tokens', { name, body: { ttlSeconds } });
  await printText(session, created, `provider/${name}`, ({ token }) => `${token}\n`);
  session.terminal.err(
    `Join token for ${name}, valid until ${created.expiresAt}. It will not be shown again.\n`,
  );
}

const joinTokenShape = (now: number): ListShape<JoinToken> => ({
  noun: 'join-token',
  name: (t) => t.id,
  none: 'No join tokens. Create one: quorate provider token NAME',
  columns: [
    { title: 'ID', cell: (t) => t.id },
    { title: 'STATE', cell: (t) => t.state },
    { title: 'EXPIRES', cell: (t) => t.expiresAt ?? 'never' },
    { title: 'AGE', cell: (t) => relativeAge(t.createdAt, now) },
  ],
});

export async function listJoinTokens(session: Session, name: string): Promise<void> {
  const tokens = await session.api.list('providers/{name}/join-tokens', { name });
  await printList(session, tokens, joinTokenShape(session.now));
}

export async function revokeJoinToken(
  { terminal, api }: Session,
  provider: string,
  id: string,
): Promise<void> {
  // Refuse a token's secret given in place of an ID: it would be sent in a URL and end up in proxy logs.
  if (id.startsWith('qj_')) {
    throw usageError(
      'expected the ID of the join token, not its secret',
      `quorate provider tokens ${provider}`,
    );
  }
  await api.delete('providers/{name}/join-tokens/{joinToken}', { name: provider, joinToken: id });
  terminal.err(`Revoked join token ${id}. Agents that already registered keep their access.\n`);
}
