/** Keeps a command that changed nothing from reporting success while an earlier change is halted. */
import type { Halt } from '../api/api-types';
import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';
import { plain } from '../output/plain-text';

/** Fails with the message `headline` if a change of the tenant is halted. */
export function refuseHalts(cluster: string, halts: readonly Halt[], headline: string): void {
  const own = halts.filter(({ requester }) => requester === 'tenant');
  const [first] = own;
  if (first !== undefined) {
    throw new CliError(`${headline} [${first.code}]`, {
      exitCode: EXIT.operationFailed,
      why: own.map(({ message }) => plain(message)),
      next: first.command ?? `quorate cluster explain ${cluster}`,
    });
  }
}
