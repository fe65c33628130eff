/** The files of destroyed machines. Each directory's name ends in its expiry, in Unix seconds. */
import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';

export class KeptDisks {
  constructor(private readonly root: string) {
    mkdirSync(root, { recursive: true, mode: 0o700 });
  }

  keep(machineDir: string, seconds: number): void {
    const until = Math.ceil(Date.now() / 1000) + seconds;
    renameSync(machineDir, path.join(this.root, `${path.basename(machineDir)}.kept-until-${until}`));
  }

  removeExpired(): void {
    for (const name of readdirSync(this.root)) {
      if (Number(/\.kept-until-(\d+)$/.exec(name)?.[1]) * 1000 <= Date.now()) {
        rmSync(path.join(this.root, name), { recursive: true, force: true });
      }
    }
  }
}
