/** Stores the agent's identity in one atomically replaced file, so that key and certificate always match. */
import { mkdir, open, readFile, rename } from 'node:fs/promises';
import path from 'node:path';
import type { AgentIdentity } from './agent-identity';

const FIELDS = ['keyPem', 'certificatePem', 'caPem', 'agentId', 'providerId'] as const;

export class IdentityStore {
  private readonly file: string;

  constructor(private readonly stateDir: string) {
    this.file = path.join(stateDir, 'identity.json');
  }

  /** Returns undefined if no identity is stored or it is unreadable. */
  async load(): Promise<AgentIdentity | undefined> {
    try {
      const stored: unknown = JSON.parse(await readFile(this.file, 'utf8'));
      return isIdentity(stored) ? stored : undefined;
    } catch (error) {
      if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') {
        return undefined;
      }
      throw error;
    }
  }

  async save(identity: AgentIdentity): Promise<void> {
    await mkdir(this.stateDir, { recursive: true, mode: 0o700 });
    const next = `${this.file}.${process.pid}.next`;
    const handle = await open(next, 'w', 0o600);
    try {
      await handle.chmod(0o600); // an older file of this name would keep its mode
      await handle.writeFile(JSON.stringify(identity));
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(next, this.file);
  }
}

function isIdentity(value: unknown): value is AgentIdentity {
  return (
    typeof value === 'object' &&
    value !== null &&
    FIELDS.every((field) => typeof (value as Record<string, unknown>)[field] === 'string')
  );
}
