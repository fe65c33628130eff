import { spawn, type ChildProcess } from 'node:child_process';
import { constants, setPriority } from 'node:os';

const SCRIPT = `
const { generateKeyPairSync } = require('node:crypto');
const encoding = { type: 'pkcs1', format: 'pem' };
process.on('message', (modulusLength) => {
  const options = { modulusLength, publicKeyEncoding: encoding, privateKeyEncoding: encoding };
  process.send(generateKeyPairSync('rsa', options).privateKey);
});`;

/**
 * Generates RSA keys (PKCS#1 PEM) serially in a low-priority child process, because thread priorities exist only on Linux.
 * The child exits with this process.
 */
export class KeyMaker {
  private readonly child: ChildProcess;

  /** `ended` is called on an unexpected exit. */
  constructor(made: (pem: string) => void, ended: () => void) {
    this.child = spawn(process.execPath, ['-e', SCRIPT], {
      env: {},
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    this.child.on('message', (pem) => made(pem as string));
    this.child.once('error', ended);
    this.child.once('exit', ended);
    // Do not keep the parent alive.
    this.child.unref();
    this.child.channel?.unref();
    const { pid } = this.child;
    // No PID means the spawn failed. Passing 0 would lower this process's own priority for good.
    if (pid !== undefined) {
      try {
        setPriority(pid, constants.priority.PRIORITY_LOW);
      } catch {
        // The child has exited, or keeps its normal priority.
      }
    }
  }

  make(modulusLength: number): void {
    // The exit event reports failures, including a spawn that ran out of file descriptors.
    if (this.child.connected) {
      this.child.send(modulusLength, () => undefined);
    }
  }

  close(): void {
    this.child.removeAllListeners();
    this.child.on('error', () => undefined);
    this.child.kill();
  }
}
