// Preloaded into a server, this stands in for a key pool that was filled before the clock started.
// Filling a real one for 1,000 clusters takes about 20 minutes. `cold-start` runs without it.
const path = require('node:path');

const { RsaKeyPool } = require(path.resolve('dist/infrastructure/pki/rsa-key-pool.js'));

RsaKeyPool.prototype.start = () => undefined;
RsaKeyPool.prototype.take = async () => process.env.BENCH_SERVICE_ACCOUNT_KEY;
