/** What the provider contract asks of an agent, and Quorate counts on. Each is said in provider.proto, at `source`. */

export const PROMISES = {
  join: {
    expected: 'registers with the join token, then calls with its certificate',
    source: 'Register',
  },
  heartbeat: { expected: 'says that it lives, again and again', source: 'Heartbeat' },
  certificate: { expected: 'renews its certificate before it ends', source: 'RenewCertificate' },
  provision: {
    expected: 'claims a request that is offered, and makes its machine',
    source: 'ReportProvisioned',
  },
  description: { expected: 'describes the machine in full', source: 'Machine' },
  ready: {
    expected: 'reports a machine when its Talos API answers, as the machine it is',
    source: 'ReportProvisioned',
  },
  progress: {
    expected: 'tells in its progress the reference that the machine ends up with',
    source: 'ReportProgress',
  },
  lease: { expected: 'renews the lease of work that outlasts it', source: 'RenewLease' },
  fencing: { expected: 'stops work whose lease was lost', source: 'Lease' },
  restart: {
    expected: 'killed half-way and started again, finishes the request',
    source: 'MachineRequest.name',
  },
  identity: { expected: 'keeps its certificate over a restart', source: 'Register' },
  inventory: { expected: 'lists at its start every machine that it reported', source: 'ReportInventory' },
  'one-machine': {
    expected: 'makes one machine for a request, however often it comes',
    source: 'MachineRequest.machine_ref',
  },
  'power-state': { expected: 'reports a running machine as running', source: 'PowerState' },
  'power-cycle': { expected: 'leaves the machine running after a power cycle', source: 'PowerAction' },
  'only-if-stopped': {
    expected: 'refuses a conditional deprovision of a running machine',
    source: 'MachineRequest.only_if_stopped',
  },
  outage: { expected: 'goes on when the server was away', source: 'ProviderService' },
  deprovision: {
    expected: 'removes the machine before it says so, also from the inventory',
    source: 'ReportDeprovisioned',
  },
  absent: {
    expected: 'removes what is gone, or never was, without a failure',
    source: 'ReportDeprovisioned',
  },
  'power-absent': { expected: 'reports a destroyed machine as absent', source: 'PowerState' },
  failure: { expected: 'says with a code why there will be no machine', source: 'FailureCode' },
  newer: { expected: 'ignores fields that it does not know', source: 'ProviderService' },
  'inventory-again': { expected: 'goes on listing its machines', source: 'ReportInventory' },
} as const;

export type PromiseName = keyof typeof PROMISES;
export const PROMISE_NAMES = Object.keys(PROMISES) as PromiseName[];

export interface Verdict {
  readonly promise: PromiseName;
  /** Untried: an earlier one that is broken left nothing to try it on. Skipped: optional, and not supported. */
  readonly is: 'kept' | 'broken' | 'untried' | 'skipped';
  readonly seen: string;
}

/** Its message is what was seen instead. */
export class BrokenPromise extends Error {
  override readonly name = 'BrokenPromise';
}
