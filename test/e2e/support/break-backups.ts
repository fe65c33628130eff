import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Installation } from './installation';

/** Makes the etcd backups of one cluster of the tenant `demo` fail: a file takes the place of its directory. */
export async function breakBackups(installation: Installation, name: string): Promise<void> {
  const { body } = await installation.api(`/tenants/demo/clusters/${name}`);
  const directory = join(installation.dir, 'backups', (body as { id: string }).id);
  rmSync(directory, { recursive: true, force: true });
  writeFileSync(directory, '');
}
