import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Client } from 'pg';
import { doctorChecks } from '../../src/app/admin/doctor-checks';
import { runChecks } from '../../src/app/admin/doctor-command';
import { WORKER_SESSIONS } from '../../src/database/other-releases';
import { KUBERNETES_FEED } from '../../src/modules/releases/ports/release-feed';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { createTestApi, type TestApi } from './api';

const SECRETS_KEY = Buffer.alloc(32, 3).toString('base64');

/** What `quorate-admin doctor` finds wrong. Every name resolves, except those under `.invalid` and `.internal`. */
export async function doctor(env: NodeJS.ProcessEnv, nodeVersion = '24.24.0'): Promise<string> {
  const lines: string[] = [];
  const resolve = (host: string) =>
    /\.(invalid|internal)$/.test(host) ? Promise.reject(new Error('not found')) : Promise.resolve();
  await runChecks(doctorChecks(env, resolve, nodeVersion), (line) => lines.push(line)).catch(
    (error: unknown) => lines.push(String(error)),
  );
  return lines.filter((line) => !line.startsWith('ok')).join('\n');
}

/** An installation with which the doctor finds nothing wrong. */
export class WorkingInstallation {
  readonly env;
  /** Stands in for a worker, which is known by its database session. */
  private worker: Client | undefined;

  private constructor(readonly api: TestApi) {
    this.env = {
      BACKUP_DIR: mkdtempSync(path.join(tmpdir(), 'doctor-')),
      IMAGE_FACTORY_URL: 'https://factory.example',
      KUBERNETES_RELEASES_URL: 'https://releases.example',
      SECRETS_KEY,
      DATABASE_URL: api.database.appUrl,
      DATABASE_SYSTEM_URL: api.database.systemUrl,
    };
  }

  static async start(): Promise<WorkingInstallation> {
    const api = await createTestApi({ SECRETS_KEY });
    await api.token('platform', 'platform-admin');
    await api.app.get(SecretRepository).putIfAbsent('one', Buffer.from('secret'));
    await api.sql.query(
      `INSERT INTO release_feeds (tenant_id, url, due_at, refreshed_at)
       SELECT id, unnest($1::text[]), now(), now() FROM tenants WHERE name = 'platform'`,
      [['https://factory.example', `${KUBERNETES_FEED}https://releases.example`]],
    );
    const installation = new WorkingInstallation(api);
    await installation.startWorker();
    return installation;
  }

  async startWorker(): Promise<void> {
    this.worker = new Client({
      connectionString: this.api.database.systemUrl,
      application_name: WORKER_SESSIONS.active,
    });
    await this.worker.connect();
  }

  async stopWorker(): Promise<void> {
    await this.worker?.end();
  }

  async close(): Promise<void> {
    await this.stopWorker();
    await this.api.close();
    rmSync(this.env.BACKUP_DIR, { recursive: true });
  }
}
