import { spawn } from 'node:child_process';
import path from 'node:path';

/**
 * Runs a program, and stops it if this process exits first. The error of a failure has the program's output.
 * @param {string[]} words the program and its arguments
 * @param {{ cwd: string, env?: NodeJS.ProcessEnv, stdio?: 'pipe' | number }} options
 * @returns {Promise<string>} its standard output
 */
export async function run([command = '', ...args], { cwd, env, stdio = 'pipe' }) {
  const child = spawn(command, args, {
    cwd,
    stdio: ['ignore', stdio, stdio],
    env: { ...process.env, ...env },
  });
  // After a milder signal, npm goes on unpacking and then deletes its folder, which the next setup may be filling.
  const stop = () => child.kill('SIGKILL');
  process.on('exit', stop);
  let stdout = '';
  let stderr = '';
  child.stdout?.on('data', (chunk) => (stdout += chunk));
  child.stderr?.on('data', (chunk) => (stderr += chunk));
  const status = await new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('close', (code, signal) => resolve(code ?? signal));
  });
  process.off('exit', stop);
  if (status !== 0) {
    throw new Error(`${path.basename(command)} ${args.join(' ')} failed (${status})\n${stdout}${stderr}`);
  }
  return stdout;
}
