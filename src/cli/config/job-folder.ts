/**
 * The files that the commands of one CI job share, also with the Terraform provider (internal/api/job_folder.go), which
 * must use the same format. A login is encrypted with the job's secret, so a later job on the same runner cannot use it.
 */
import { createCipheriv, createDecipheriv, createHash, randomBytes } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { writePrivateFile } from './config-file';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** No job runs this long. */
const KEPT_MS = 7 * 24 * 3_600_000;

export interface SavedLogin {
  readonly token: string;
  readonly expiresAt: string;
  /** The key with which it was created, and can be renewed. */
  readonly key?: string;
}

const digest = (...parts: readonly string[]): Buffer =>
  createHash('sha256').update(parts.join('\n')).digest();

export class JobFolder {
  private readonly folder: string;
  private readonly fileKey: Buffer;

  /** @param secret something that only this job knows */
  constructor(
    private readonly root: string,
    { endpoint, tenant, secret }: Readonly<Record<'endpoint' | 'tenant' | 'secret', string>>,
  ) {
    this.folder = path.join(root, digest('folder', endpoint, tenant, secret).toString('hex'));
    this.fileKey = digest('file', secret);
  }

  /** Undefined if there is none, or if its file is damaged. */
  readLogin(): SavedLogin | undefined {
    try {
      const sealed = readFileSync(path.join(this.folder, 'login'));
      const cipher = createDecipheriv('aes-256-gcm', this.fileKey, sealed.subarray(0, NONCE_BYTES));
      cipher.setAuthTag(sealed.subarray(-TAG_BYTES));
      const text = Buffer.concat([cipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()]);
      return JSON.parse(text.toString()) as SavedLogin;
    } catch {
      return undefined;
    }
  }

  saveLogin({ token, expiresAt, key }: SavedLogin): void {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv('aes-256-gcm', this.fileKey, nonce);
    const parts = [nonce, cipher.update(JSON.stringify({ token, expiresAt, key })), cipher.final()];
    writePrivateFile(path.join(this.folder, 'login'), Buffer.concat([...parts, cipher.getAuthTag()]));
  }

  /** The key for the login after `former`. Commands that ask at once get the same, so none needs a lock. */
  keyAfter(former: SavedLogin | undefined): string {
    const file = path.join(this.folder, 'seed');
    if (!existsSync(file)) {
      this.createSeed(file);
    }
    return digest('key', readFileSync(file, 'utf8'), former?.token ?? '').toString('hex');
  }

  /** A link appears with its whole content, and fails if another command was first. */
  private createSeed(file: string): void {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    const draft = `${file}.${randomBytes(8).toString('hex')}`;
    writePrivateFile(draft, randomBytes(32).toString('hex'));
    try {
      linkSync(draft, file);
    } catch (error) {
      if (!existsSync(file)) {
        throw error;
      }
    } finally {
      rmSync(draft);
    }
    this.removeOldJobs();
  }

  private removeOldJobs(): void {
    for (const folder of readdirSync(this.root).map((name) => path.join(this.root, name))) {
      if ((statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? Infinity) < Date.now() - KEPT_MS) {
        rmSync(folder, { recursive: true, force: true });
      }
    }
  }
}
