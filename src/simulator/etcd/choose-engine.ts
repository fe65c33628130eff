/** New clusters get real etcd when it is available and wanted. Existing data opens with the engine that wrote it. */
import { createReadStream } from 'node:fs';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { EtcdEngine, EtcdSeat, RunningEtcdMember } from './etcd-engine';
import type { SitePartition } from '../site-partition';
import { ModelledEtcd } from './modelled-etcd';
import { findEtcd, hasEtcdData, RealEtcd } from './real-etcd';

export const ETCD_CHOICES = ['auto', 'real', 'modelled'] as const;
export type EtcdChoice = (typeof ETCD_CHOICES)[number];

/** The magic number at bytes 16 to 19 of a bbolt database. */
const BBOLT_MAGIC = 'edda0ced';

export class EngineChooser implements EtcdEngine {
  readonly kind: EtcdEngine['kind'];
  private readonly modelled: ModelledEtcd;
  private real: RealEtcd | undefined;

  /** `fetchEtcd` is called only if real etcd data exists and no etcd is installed. */
  constructor(
    choice: EtcdChoice,
    stateDir: string,
    private readonly binary: string | undefined,
    private readonly fetchEtcd: () => Promise<string>,
    private readonly partition?: SitePartition,
  ) {
    const found = choice === 'modelled' ? undefined : findEtcd(binary);
    if (found === undefined && choice === 'real') {
      throw new Error('SIMULATOR_ETCD=real, but there is no etcd 3.4 or newer (PATH or ETCD_BIN)');
    }
    if (found === undefined && partition !== undefined) {
      throw new Error('SIMULATOR_PARTITIONS=true needs real etcd 3.4 or newer (PATH or ETCD_BIN)');
    }
    this.kind = found === undefined ? 'modelled' : 'real';
    this.real = found === undefined ? undefined : new RealEtcd(found, partition);
    this.modelled = new ModelledEtcd(path.join(stateDir, 'etcd'));
  }

  get version(): string | undefined {
    return this.real?.version;
  }

  hasData(seat: EtcdSeat): boolean {
    return hasEtcdData(seat) || this.modelled.hasData(seat);
  }

  async bootstrap(seat: EtcdSeat): Promise<RunningEtcdMember> {
    return (await this.engine(this.kind)).bootstrap(seat);
  }

  async join(seat: EtcdSeat, via: RunningEtcdMember): Promise<RunningEtcdMember> {
    return (await this.engine(via.kind)).join(seat, via);
  }

  async restart(seat: EtcdSeat): Promise<RunningEtcdMember> {
    return (await this.engine(hasEtcdData(seat) ? 'real' : 'modelled')).restart(seat);
  }

  async recover(seat: EtcdSeat, snapshotFile: string): Promise<RunningEtcdMember> {
    const magic = await buffer(createReadStream(snapshotFile, { start: 16, end: 19 }));
    const engine = await this.engine(magic.toString('hex') === BBOLT_MAGIC ? 'real' : 'modelled');
    return engine.recover(seat, snapshotFile);
  }

  async close(): Promise<void> {
    await Promise.all([this.real?.close(), this.modelled.close()]);
  }

  private async engine(kind: EtcdEngine['kind']): Promise<EtcdEngine> {
    if (kind === 'modelled') {
      return this.modelled;
    }
    return this.real ?? this.useBinary(findEtcd(this.binary) ?? (await this.fetchEtcd()));
  }

  private useBinary(binary: string): RealEtcd {
    return (this.real ??= new RealEtcd(binary, this.partition));
  }
}
