import path from 'node:path';
import { isLogLevel, type LogLevel } from './agent-log';

const MAX_IN_FLIGHT = 1_000;

export interface AgentSettings {
  readonly endpoint: string;
  /** PEM file with the root of the server's certificate. */
  readonly caFile: string;
  /** The CA is downloaded from here if the file does not exist. */
  readonly caUrl?: string;
  readonly joinToken: string;
  readonly name: string;
  readonly stateDir: string;
  readonly site: string;
  /** New machines connect by SideroLink. */
  readonly link: boolean;
  readonly maxInFlight: number;
  readonly logLevel: LogLevel;
}

export class SettingsError extends Error {
  override readonly name = 'SettingsError';
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** @throws SettingsError listing every problem that `reader` has found, without values. */
export function readAgentSettings(reader: Reader): AgentSettings {
  const maxInFlight = Number(reader.optional('AGENT_MAX_IN_FLIGHT', '10'));
  if (!Number.isInteger(maxInFlight) || maxInFlight < 1 || maxInFlight > MAX_IN_FLIGHT) {
    reader.problems.push(`AGENT_MAX_IN_FLIGHT must be a whole number from 1 to ${MAX_IN_FLIGHT}`);
  }
  const endpoint = reader.required('AGENT_ENDPOINT', isEndpoint, 'host:port');
  const stateDir = reader.required('AGENT_STATE_DIR');
  const options = {
    endpoint,
    ...readCa(reader, stateDir),
    joinToken: reader.required('AGENT_JOIN_TOKEN'),
    name: reader.required('AGENT_NAME'),
    stateDir,
    site: reader.required('AGENT_SITE'),
    link:
      reader.optional('AGENT_LINK', 'false', (v) => v === 'true' || v === 'false', 'true or false') ===
      'true',
    maxInFlight,
    logLevel: logLevelOf(reader.optional('LOG_LEVEL')),
  };
  if (reader.problems.length > 0) {
    const lines = reader.problems.map((one) => `  ${one}`).join('\n');
    throw new SettingsError(`the agent cannot start:\n${lines}`);
  }
  return options;
}

export class Reader {
  readonly problems: string[] = [];

  constructor(private readonly env: Environment) {}

  /** An empty variable counts as unset. */
  optional(key: string, otherwise = '', is: (value: string) => boolean = () => true, expected = ''): string {
    const value = this.env[key]?.trim() || otherwise;
    if (value !== '' && !is(value)) {
      this.problems.push(`${key} must be ${expected}`);
    }
    return value;
  }

  required(key: string, is?: (value: string) => boolean, expected?: string): string {
    const value = this.optional(key, '', is, expected);
    if (value === '') {
      this.problems.push(`${key} is not set`);
    }
    return value;
  }
}

export const HTTP_URL = 'an http:// or https:// URL without a password';

function readCa(reader: Reader, stateDir: string): Pick<AgentSettings, 'caFile' | 'caUrl'> {
  const caFile = reader.optional('AGENT_CA_FILE');
  const caUrl = reader.optional('AGENT_CA_URL', '', isHttpUrl, HTTP_URL);
  if ((caFile === '') === (caUrl === '')) {
    reader.problems.push(
      'set AGENT_CA_FILE, or AGENT_CA_URL to https://SERVER/api/v1/provider-ca, and not both',
    );
  }
  return caUrl === '' ? { caFile } : { caFile: path.join(stateDir, 'provider-ca.pem'), caUrl };
}

function isEndpoint(value: string): boolean {
  const port = Number(/^(?:\[[0-9a-fA-F:.]+\]|[^\s:/]+):(\d{1,5})$/.exec(value)?.[1] ?? 0);
  return port > 0 && port < 65_536;
}

export function isHttpUrl(value: string): boolean {
  const url = URL.canParse(value) ? new URL(value) : undefined;
  return url !== undefined && /^https?:$/.test(url.protocol) && url.username + url.password === '';
}

/** Maps a log level to the agent's. The setting is shared with the server, which has more levels. */
function logLevelOf(value: string): LogLevel {
  if (value === '') {
    return 'info';
  }
  if (value === 'trace') {
    return 'debug';
  }
  return isLogLevel(value) ? value : 'error';
}
