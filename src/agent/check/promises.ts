/** The requirements of the provider contract. `source` says where provider.proto states each. */

export const PROMISES = {
  join: {
    expected: 'registers with the join token, then calls with its certificate',
    source: 'Register',
  },
  heartbeat: { expected: 'sends regular heartbeats', source: 'Heartbeat' },
  certificate: { expected: 'renews its certificate before expiry', source: 'RenewCertificate' },
  provision: {
    expected: 'claims an offered request and creates the machine',
    source: 'ReportProvisioned',
  },
  description: { expected: 'reports valid machine details', source: 'Machine' },
  ready: {
    expected: 'reports a machine once its Talos API responds with the same UUID',
    source: 'ReportProvisioned',
  },
  'data-disk': {
    expected: 'gives a machine the data disk that its request asks for',
    source: 'MachineShape.data_disk_bytes',
  },
  progress: {
    expected: 'uses the final machine_ref in progress reports',
    source: 'ReportProgress',
  },
  lease: { expected: 'renews the lease during long operations', source: 'RenewLease' },
  fencing: { expected: 'stops work whose lease was lost', source: 'Lease' },
  restart: {
    expected: 'finishes a request after being killed and restarted',
    source: 'MachineRequest.name',
  },
  identity: { expected: 'keeps its certificate across restarts', source: 'Register' },
  inventory: { expected: 'lists all provisioned machines at startup', source: 'ReportInventory' },
  capacity: {
    expected: "reports valid capacity that covers its machines' failure domains",
    source: 'Capacity',
  },
  'service-addresses': {
    expected: 'applies and releases a service address, and changes none without a list',
    source: 'SyncServiceAddresses',
  },
  'one-machine': {
    expected: 'creates only one machine for a repeated request',
    source: 'MachineRequest.machine_ref',
  },
  'power-state': { expected: 'reports a running machine as running', source: 'PowerState' },
  'power-cycle': { expected: 'leaves the machine running after a power cycle', source: 'PowerAction' },
  rejoin: {
    expected: 'stops a machine, then boots it with a fresh join secret',
    source: 'MachineRequest.rejoin',
  },
  installation: {
    expected: 'stops asking about a machine that has booted from its disk',
    source: 'Machine.awaits_installation',
  },
  'only-if-stopped': {
    expected: 'refuses a conditional deprovision of a running machine',
    source: 'MachineRequest.only_if_stopped',
  },
  outage: { expected: 'reconnects after a server outage', source: 'ProviderService' },
  deprovision: {
    expected: 'removes a machine and its inventory entry before reporting success',
    source: 'ReportDeprovisioned',
  },
  absent: {
    expected: 'deprovisions a missing machine without an error',
    source: 'ReportDeprovisioned',
  },
  'power-absent': { expected: 'reports a destroyed machine as absent', source: 'PowerState' },
  failure: { expected: 'reports provisioning failures with a code', source: 'FailureCode' },
  newer: { expected: 'ignores unknown fields', source: 'ProviderService' },
  'inventory-again': { expected: 'reports its inventory regularly', source: 'ReportInventory' },
} as const;

export type PromiseName = keyof typeof PROMISES;
export const PROMISE_NAMES = Object.keys(PROMISES) as PromiseName[];

export interface Verdict {
  readonly promise: PromiseName;
  /** Untried: blocked by an earlier failure. Skipped: optional and unsupported. */
  readonly is: 'kept' | 'broken' | 'untried' | 'skipped';
  readonly seen: string;
}

/** A failed requirement. The message says what was observed. */
export class BrokenPromise extends Error {
  override readonly name = 'BrokenPromise';
}
