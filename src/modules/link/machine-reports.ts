/** Batches the events and kernel logs of machines, so that a noisy machine costs one write per flush. */
import { concernsInstallation, findLoggedFailure } from '../../domain/link/install-failure';
import type { LinkRepository, Peer } from './link.repository';

/** Kernel log characters kept per machine. */
const KERNEL_LOG_LIMIT = 32 * 1024;
const LINE_LIMIT = 1024;

/** Only these Talos events matter; the others report intermediate steps. */
const STATUS_EVENT = /\.(MachineStatus|ConfigLoadError|ConfigValidationError)Event$/;

export class MachineReports {
  private changed = new Set<string>();
  private logs = new Map<string, string>();
  /** The addresses of the machines that have logged about an installation or a pull, by link ID. */
  private installing = new Map<string, string>();

  constructor(private readonly links: LinkRepository) {}

  /** An event only triggers a probe, so a repeated, lost or false one is harmless. */
  event({ address }: Peer, typeUrl: string): void {
    if (STATUS_EVENT.test(typeUrl)) {
      this.changed.add(address);
    }
  }

  kernelLog({ id, address }: Peer, line: string): void {
    const text = line
      .slice(0, LINE_LIMIT)
      // Talos logs its SideroLink URL, and more roles may read this log than may create tokens.
      .replace(/\bq[mri]_[\w.-]+|v2(:|%3A)eyJ[\w%+/=]+/g, '[redacted]')
      .replace(/[\p{Cc}\p{Cf}\p{Cs}\u{10000}-\u{10ffff}]+/gu, ' ')
      .trim();
    if (concernsInstallation(text)) {
      this.installing.set(id, address);
    }
    const log = `${this.logs.get(id) ?? ''}${text}\n`;
    this.logs.set(id, log.length > 2 * KERNEL_LOG_LIMIT ? log.slice(-KERNEL_LOG_LIMIT) : log);
  }

  async flush(): Promise<void> {
    const { changed, logs, installing } = this;
    this.changed = new Set();
    this.logs = new Map();
    this.installing = new Map();
    await this.links.announce([...changed]);
    await this.links.appendKernelLogs(logs, KERNEL_LOG_LIMIT);
    // An error can span lines that arrive in different batches, so it is read from the stored log.
    for (const [id, address] of installing) {
      const failure = findLoggedFailure(await this.links.readKernelLog(id));
      await this.links.recordInstallFailure(address, failure && { ...failure, at: new Date() });
    }
    await this.links.announce([...installing.values()]);
  }
}
