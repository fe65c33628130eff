/** The public API of `quorate/provider`. See docs/how-to/write-a-provider.md. */
export { Agent, type AgentOptions } from './agent';
export { AgentLog, type LogLevel } from './agent-log';
export type { AgentSettings } from './agent-settings';
export { DATA_DISK_SERIAL, PROVIDER_ERROR_CODES, ProviderError } from './infra-provider';
export type {
  BaseProvider,
  DomainCapacity,
  InfraProvider,
  InstallationControl,
  InventoryMachine,
  Isolation,
  JoinConfiguration,
  JoinSigning,
  LeasedWork,
  MachinePatch,
  MachineShape,
  PlatformEndpoint,
  PowerControl,
  PowerState,
  PowerTarget,
  ProviderErrorCode,
  ProviderState,
  ProvisionedMachine,
  ResourceCapacity,
  RetryAdvice,
  ServiceAddress,
  ServiceAddressControl,
  Work,
  WorkRequest,
} from './infra-provider';
export { leastUsedDomain } from './least-used-domain';
export { requireJoin } from './require-join';
export { runAgent, type AgentDefinition } from './run-agent';
export { pause, throwIfAborted } from './wait';
