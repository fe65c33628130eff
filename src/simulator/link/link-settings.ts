/** A machine's SideroLink settings. As in Talos, a config document overrides the kernel argument. */
import type { Machine } from '../machine/machine-environment';

const SOURCES = {
  api: ['siderolink.api', 'SideroLinkConfig', 'apiUrl'],
  events: ['talos.events.sink', 'EventSinkConfig', 'endpoint'],
  kernelLog: ['talos.logging.kernel', 'KmsgLogConfig', 'url'],
} as const;

export function linkSetting(
  { record, config }: Pick<Machine, 'record' | 'config'>,
  name: keyof typeof SOURCES,
): string | undefined {
  const [argument, kind, field] = SOURCES[name];
  const configured = config?.documents.find((document) => document.kind === kind)?.content[field];
  return typeof configured === 'string'
    ? configured
    : record.kernelArgs?.find((one) => one.startsWith(`${argument}=`))?.slice(argument.length + 1);
}

/** An endpoint without a scheme is plaintext. */
export const endpointUrl = (text: string): URL => new URL(text.includes('://') ? text : `grpc://${text}`);

export const bootsLinked = (record: Machine['record']): boolean =>
  linkSetting({ record, config: undefined }, 'api') !== undefined;
