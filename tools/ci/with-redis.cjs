// with-redis.cjs COMMAND...: runs a command with a Redis server of its own, whose address is in TEST_REDIS_URL.
const { spawn } = require('node:child_process');
const { once } = require('node:events');
const { createServer } = require('node:net');
const { tmpdir } = require('node:os');

/** @returns {Promise<number>} */
async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** @param {string[]} words a command and its arguments */
async function main([command = '', ...args]) {
  const port = String(await freePort());
  const flags = ['--port', port, '--bind', '127.0.0.1', '--save', '', '--maxmemory-policy', 'noeviction'];
  const redis = spawn('redis-server', flags, { cwd: tmpdir(), stdio: ['ignore', 'pipe', 'inherit'] });
  process.on('exit', () => redis.kill());
  await new Promise((resolve, reject) => {
    let log = '';
    redis.stdout.on('data', (chunk) => {
      log += chunk;
      if (log.includes('Ready to accept connections')) {
        resolve(undefined);
      }
    });
    redis.once('error', reject);
    redis.once('exit', () => reject(new Error(`Redis did not start:\n${log}`)));
  });
  const env = { ...process.env, TEST_REDIS_URL: `redis://127.0.0.1:${port}` };
  const [code] = await once(spawn(command, args, { env, stdio: 'inherit' }), 'exit');
  process.exit(code ?? 1);
}

process.on('SIGTERM', () => process.exit(130));
void main(process.argv.slice(2));
