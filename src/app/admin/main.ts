/** `quorate-admin`, the operators' tool. It needs the same configuration as the servers. */
import 'reflect-metadata';
import { buildAdminProgram } from './build-admin-program';

async function main(): Promise<void> {
  const say = (line: string): void => void process.stdout.write(`${line}\n`);
  await buildAdminProgram(process.env, say).parseAsync();
}

main().catch((error: unknown) => {
  process.stderr.write(`quorate-admin: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
