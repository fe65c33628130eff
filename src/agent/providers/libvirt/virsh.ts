/** Runs virsh on the machines' host. Failures are dependency errors. */
import { execFile } from 'node:child_process';
import { ProviderError } from '../../sdk/infra-provider';
import { reasonOf, throwIfAborted } from '../../sdk/wait';

const TIMEOUT_MS = 60_000;

export interface Virsh {
  /** Returns the command's output. */
  run(args: readonly string[], signal: AbortSignal): Promise<string>;
}

export class VirshCommand implements Virsh {
  /**
   * @param uri such as `qemu:///system`
   * @param searchPath PATH, the only variable that virsh inherits
   */
  constructor(
    private readonly uri: string,
    private readonly searchPath: string | undefined,
  ) {}

  async run(args: readonly string[], signal: AbortSignal): Promise<string> {
    throwIfAborted(signal);
    // Fix the locale, because the output is parsed and reported.
    const options = { env: { PATH: this.searchPath, LC_ALL: 'C' }, signal, timeout: TIMEOUT_MS };
    return new Promise((resolve, reject) => {
      execFile('virsh', ['--connect', this.uri, ...args], options, (error, printed, complaint) => {
        if (error === null) {
          resolve(printed);
        } else {
          reject(signal.aborted ? reasonOf(signal) : failureOf(args[0] ?? '', error, complaint));
        }
      });
    });
  }
}

function failureOf(command: string, error: Error & { code?: unknown }, complaint: string): ProviderError {
  if (error.code === 'ENOENT') {
    return new ProviderError('INVALID_CONFIG', 'virsh not found on the agent host: install libvirt-clients');
  }
  const words = complaint
    .replace(/^error: /gm, '')
    .trim()
    .replace(/\s*\n\s*/g, ': ');
  return new ProviderError('DEPENDENCY', `virsh ${command}: ${words || 'timed out'}`);
}
