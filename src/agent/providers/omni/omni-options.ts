import type { Environment, Reader } from '../../sdk/agent-settings';

export const ID_PLACEHOLDER = '{id}';

export interface OmniOptions {
  readonly kind: 'omni';
  /** The provider's program and its arguments. */
  readonly command: readonly string[];
  readonly templateFile: string;
  readonly imageFactory: string;
}

export function readOmniOptions(reader: Reader, imageFactory: string): OmniOptions {
  const command = reader.required(
    'OMNI_PROVIDER_COMMAND',
    (value) => value.includes(ID_PLACEHOLDER),
    `the provider's command with ${ID_PLACEHOLDER} for its ID, such as: /provider --config-file=/config.yaml --id=${ID_PLACEHOLDER}`,
  );
  const templateFile = reader.required('OMNI_TEMPLATE_FILE');
  return { kind: 'omni', command: command.split(/\s+/), templateFile, imageFactory };
}

/** The provider may read its credentials from the environment, but must not get the agent's. */
export const providerEnvironment = (env: Environment): Environment =>
  Object.fromEntries(
    Object.entries(env).filter(([name]) => !/^(AGENT_|OUTBOUND_|SIDERO_|NODE_CHANNEL_)/.test(name)),
  );
