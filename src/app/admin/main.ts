/** `quorate-admin`, the operators' tool. It needs the same configuration as the servers. */
import 'reflect-metadata';
import { Command } from 'commander';
import { declarePlatform } from './platform-commands';
import { declareToken } from './token-commands';
import { declareCa } from './ca-commands';
import { declareProvider } from './provider-commands';
import { declareDoctor } from './doctor-command';

async function main(): Promise<void> {
  const program = new Command('quorate-admin').description(
    'Administer a Quorate installation, using its server configuration',
  );
  const say = (line: string): void => void process.stdout.write(`${line}\n`);
  declarePlatform(program, process.env, say);
  declareDoctor(program, process.env, say);
  declareToken(program, process.env, say);
  declareCa(program, process.env, say);
  declareProvider(program, process.env);
  await program.parseAsync();
}

main().catch((error: unknown) => {
  process.stderr.write(`quorate-admin: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
