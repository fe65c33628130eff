/** `node dist/app/seed.js`: seeds a new installation. SEED_JSON holds its initial secrets. */
import 'reflect-metadata';
import { z } from 'zod';
import { seedInstallation } from './seed-installation';

async function main(): Promise<void> {
  for (const warning of await seedInstallation(process.env)) {
    process.stderr.write(`seed: ${warning}\n`);
  }
}

main().catch((error: unknown) => {
  // Safe to print: a ZodError quotes names but no values, and other errors come from the database.
  process.stderr.write(
    `seed: ${error instanceof z.ZodError ? z.prettifyError(error) : error instanceof Error ? error.message : String(error)}\n`,
  );
  process.exitCode = 1;
});
