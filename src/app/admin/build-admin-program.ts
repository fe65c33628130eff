import { Command } from 'commander';
import { declarePlatform } from './platform-commands';
import { declareToken } from './token-commands';
import { declareCa } from './ca-commands';
import { declareProvider } from './provider-commands';
import { declareCheckInstall } from '../../infrastructure/prisma/doctor/check-install';
import { declareDoctor } from './doctor-command';

export function buildAdminProgram(env: NodeJS.ProcessEnv, say: (line: string) => void): Command {
  const program = new Command('quorate-admin').description(
    'Administer a Quorate installation, using its server configuration',
  );
  declarePlatform(program, env, say);
  declareDoctor(program, env, say);
  declareCheckInstall(program, env);
  declareToken(program, env, say);
  declareCa(program, env, say);
  declareProvider(program, env);
  return program;
}
