/** Keeps opaque state for a provider's agents. Only the holder of its lease reads or writes it. */
import { Injectable } from '@nestjs/common';
import { DomainError } from '../../../domain/shared/errors';
import { openBox, sealBox } from '../../../platform/sealed-box';
import { TenantUnitOfWork, type TenantTx } from '../../../database/tenant-unit-of-work';
import type { AgentCall } from '../agents/provider-agent';
import { ProviderStateKey } from './provider-state-key';
import { ProviderStateRepository, type StateLease } from './provider-state.repository';

export const STATE_LEASE_SECONDS = 30;
export const MAX_STATE_VALUE_BYTES = 64 * 1024;
const MAX_ENTRIES = 20_000;
const MAX_MIB = 32;
/** A page of the largest values fits gRPC's default message limit of 4 MiB. */
const PAGE_ENTRIES = 50;

export interface StateWrite {
  readonly sequence: number;
  readonly key: string;
  /** Undefined deletes the entry. */
  readonly value: Uint8Array | undefined;
}

/** Binds a value to its row, so that a copy in another row does not decrypt. */
const contextOf = (providerId: string, key: string): Buffer =>
  Buffer.from(`quorate/provider-state/${providerId}/${key}`);

const notHeld = (): DomainError =>
  new DomainError('refused', 'LEASE_STALE', "this agent does not hold the lease on the provider's state");

@Injectable()
export class AgentState {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly states: ProviderStateRepository,
    private readonly key: ProviderStateKey,
  ) {}

  async lease({ agent }: AgentCall, fencingToken: bigint): Promise<StateLease> {
    const lease = await this.work.run(agent.tenantId, (tx) =>
      this.states.lease(tx, { ...agent, fencingToken }, STATE_LEASE_SECONDS * 1000),
    );
    return lease ?? Promise.reject(notHeld());
  }

  release({ agent }: AgentCall, fencingToken: bigint): Promise<void> {
    return this.work.run(agent.tenantId, (tx) => this.states.release(tx, { ...agent, fencingToken }));
  }

  async list(
    call: AgentCall,
    fencingToken: bigint,
    afterKey: string,
  ): Promise<{ key: string; value: Buffer }[]> {
    const { providerId } = call.agent;
    const page = await this.fenced(call, fencingToken, (tx) =>
      this.states.list(tx, providerId, afterKey, PAGE_ENTRIES),
    );
    const secret = await this.key.load();
    return page.map(({ key, sealed }) => ({
      key,
      value: openBox(secret, sealed, contextOf(providerId, key)),
    }));
  }

  async write(call: AgentCall, fencingToken: bigint, { sequence, key, value }: StateWrite): Promise<void> {
    const { providerId } = call.agent;
    const sealed = value && sealBox(await this.key.load(), value, contextOf(providerId, key));
    await this.fenced(call, fencingToken, async (tx, latest) => {
      if (sequence <= latest) {
        return;
      }
      if (sealed !== undefined) {
        const { entries, bytes } = await this.states.sizeWithout(tx, providerId, key);
        if (entries >= MAX_ENTRIES || bytes + sealed.length > MAX_MIB * 1024 ** 2) {
          const message = `the provider's state is limited to ${MAX_ENTRIES} entries and ${MAX_MIB} MiB`;
          throw new DomainError('limited', 'PROVIDER_STATE_FULL', message);
        }
      }
      await this.states.write(tx, providerId, sequence, key, sealed);
    });
  }

  private fenced<T>(
    { agent }: AgentCall,
    fencingToken: bigint,
    work: (tx: TenantTx, latestSequence: bigint) => Promise<T>,
  ): Promise<T> {
    return this.work.run(agent.tenantId, async (tx) => {
      const sequence = await this.states.lock(tx, { ...agent, fencingToken });
      return sequence === undefined ? Promise.reject(notHeld()) : work(tx, sequence);
    });
  }
}
