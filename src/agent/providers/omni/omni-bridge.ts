/** A provider that hands its work to one of Omni's infrastructure providers; see docs/how-to/omni-providers.md. */
import { RequestStatusSpec_Stage as Stage } from '../../../generated/proto/omni/omni';
import {
  ProviderError,
  type BaseProvider,
  type LeasedWork,
  type ProviderState,
  type ProvisionedMachine,
} from '../../sdk/infra-provider';
import { isSameMachine } from '../../sdk/is-same-machine';
import { pause, throwIfAborted } from '../../sdk/wait';
import { BridgeSession, type BridgeParts } from './bridge-session';
import { readPatches } from './read-patches';
import { redact } from './redact';

const STEPS = 2;
const POLL_MS = 200;
const JOIN_POLL_MS = 2_000;
const MINUTE = 60_000;

/** After each of these times the attempt fails, and the next one continues. */
const LIMITS = {
  /** For a provider that is not running, or that keeps retrying a step with an error. */
  faultMs: 2 * MINUTE,
  /** For a creation that stays at one step without an error. The download of an image is one step. */
  stepMs: 15 * MINUTE,
  joinMs: 15 * MINUTE,
  deleteMs: 5 * MINUTE,
};

const failure = (message: string): ProviderError => new ProviderError('DEPENDENCY', redact(message));
const unconfirmed = (message: string): ProviderError =>
  new ProviderError('IDENTITY_UNCONFIRMED', redact(message));

export class OmniBridge implements BaseProvider {
  private session: BridgeSession | undefined;
  private lacksLink = false;
  /** The latest error of each request that has not succeeded since. */
  private readonly failures = new Map<string, string>();

  constructor(
    private readonly parts: BridgeParts,
    private readonly limits = LIMITS,
  ) {}

  get problem(): string | undefined {
    if (this.lacksLink) {
      return "the server has no LINK_URL, or has a private CA in TLS_ROOT_CERT, but the machines of Omni's providers can join only by SideroLink with a public CA";
    }
    const problem = this.session?.problem ?? [...this.failures.values()].at(-1);
    return problem && redact(problem);
  }

  async useState(state: ProviderState): Promise<void> {
    this.lacksLink = state.signing === undefined;
    if (state.signing === undefined) {
      throw new Error(this.problem);
    }
    this.session = new BridgeSession(this.parts, state, state.signing);
    try {
      await this.session.run();
    } finally {
      this.session = undefined;
      this.failures.clear();
    }
  }

  provision(leased: LeasedWork): Promise<ProvisionedMachine> {
    return this.attempt(leased, async (session, work) => {
      const { name } = work.request;
      const { requests } = session;
      // With a reference, the server ends this lease if the machine is no longer wanted.
      await work.progress('create-machine', 1, STEPS, 'Creating the machine', name);
      const schema = await waitFor(work, this.limits.faultMs, () => session.schema);
      if (schema === undefined) {
        throw failure(session.problem ?? 'the provider has not connected to the bridge; see the agent log');
      }
      const data = this.parts.template.render(work.request, schema);
      if (requests.isObsolete(name, session.secret) && (await work.joinedMachineId()) === undefined) {
        await this.remove(session, work, 'the VM cannot join with its token');
      }
      throwIfAborted(work.signal);
      await requests.open(work.request, data, session.secret);
      await this.awaitCreation(session, work);
      await work.progress('join', 2, STEPS, 'Waiting for the machine to join', name);
      const machineId = await this.awaitJoin(session, work);
      const patches = readPatches(requests.patchesOf(name));
      return { machineRef: name, machineId, addresses: [], linked: true, patches };
    });
  }

  deprovision(leased: LeasedWork): Promise<void> {
    return this.attempt(leased, (session, work) => this.remove(session, work, 'the VM does not answer'));
  }

  private async attempt<T>(
    work: LeasedWork,
    act: (session: BridgeSession, work: LeasedWork) => Promise<T>,
  ): Promise<T> {
    const { session } = this;
    const { name } = work.request;
    if (session === undefined) {
      throw failure("the bridge has lost the lease on the provider's state");
    }
    const signal = AbortSignal.any([work.signal, session.signal]);
    try {
      const result = await session.requests.whileLeased(name, () => act(session, { ...work, signal }));
      this.failures.delete(name);
      return result;
    } catch (error) {
      if (error instanceof ProviderError && error.code === 'IDENTITY_UNCONFIRMED') {
        // The server reports this one. If a person then forgets the VM, no attempt would ever clear it here.
        this.failures.delete(name);
      } else if (error instanceof ProviderError) {
        this.failures.set(name, `${name}: ${error.message}`);
      }
      throw session.signal.aborted ? failure("the bridge has lost the lease on the provider's state") : error;
    }
  }

  /** A failed step, a fault that lasts, or a step that never ends fails the attempt. */
  private async awaitCreation(session: BridgeSession, work: LeasedWork): Promise<void> {
    const { request, signal } = work;
    let step = { name: '', since: performance.now() };
    for (let soundAt = performance.now(); ;) {
      throwIfAborted(signal);
      const { stage, error, status } = session.requests.statusOf(request.name);
      if (stage === Stage.PROVISIONED) {
        return;
      }
      if (status !== step.name) {
        step = { name: status, since: performance.now() };
      } else if (performance.now() - step.since >= this.limits.stepMs) {
        const stalled = `the provider has made no progress with the VM (${status || 'no step reported'})`;
        await this.remove(session, work, stalled);
        throw failure(`${stalled}; the next attempt creates another`);
      }
      const fault = error || session.processProblem;
      if (stage !== Stage.FAILED && fault === undefined) {
        soundAt = performance.now();
      } else if (stage === Stage.FAILED || performance.now() - soundAt >= this.limits.faultMs) {
        throw failure(fault ?? 'the provider failed without a message; see the agent log');
      }
      await pause(POLL_MS, signal);
    }
  }

  private async awaitJoin(session: BridgeSession, work: LeasedWork): Promise<string> {
    const { name } = work.request;
    const ask = async (): Promise<string | undefined> => {
      const id = await work.joinedMachineId();
      if (id === undefined && session.requests.isObsolete(name, session.secret)) {
        throw failure("the machine's join token was revoked; the next attempt creates another machine");
      }
      return id;
    };
    const joined = await waitFor(work, this.limits.joinMs, ask, JOIN_POLL_MS);
    if (joined === undefined) {
      const message = 'the VM exists but has not joined; check its console, and that it can reach LINK_URL';
      throw this.parts.template.idsAreNeverReused ? failure(message) : unconfirmed(message);
    }
    // Few providers know the UUID of their VM.
    const { machineId } = session.requests.statusOf(name);
    if (machineId !== '' && !isSameMachine(machineId, joined)) {
      throw failure(`the provider created machine ${machineId}, but machine ${joined} joined with its token`);
    }
    return joined;
  }

  /** Omni's providers delete by the ID in their record, which may belong to another VM by now. `why` tells the operator. */
  private async remove(session: BridgeSession, work: LeasedWork, why: string): Promise<void> {
    const { requests } = session;
    const { name, identityConfirmed = false } = work.request;
    throwIfAborted(work.signal);
    if (!identityConfirmed && !this.parts.template.idsAreNeverReused) {
      if (!(await requests.forgetIfNotStarted(name))) {
        throw unconfirmed(
          `${why}, and is not deleted because its ID may have been reused; see quorate stuck`,
        );
      }
      return;
    }
    await requests.tearDown(name);
    // Omni's client reports a failed deletion only in its log.
    const isDeleted = await waitFor(work, this.limits.deleteMs, () => !requests.hasRecord(name));
    if (!isDeleted) {
      throw failure(session.processProblem ?? 'the provider has not deleted the VM yet; see the agent log');
    }
    await requests.forget(name);
  }
}

/** Polls while `ask` returns undefined or false, for at most `limitMs`. Returns its last result. */
async function waitFor<T>(
  { signal }: LeasedWork,
  limitMs: number,
  ask: () => T | Promise<T>,
  pollMs = POLL_MS,
): Promise<T> {
  for (const end = performance.now() + limitMs; ;) {
    throwIfAborted(signal);
    const result = await ask();
    const isPending = result === undefined || result === false;
    if (!isPending || performance.now() >= end) {
      return result;
    }
    await pause(pollMs, signal);
  }
}
