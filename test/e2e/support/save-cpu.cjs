// Preloaded into each process of a test installation, to save CPU time that tests nothing.
const path = require('node:path');
require('../../support/optimize-less.cjs');

// Reading the source maps is a quarter of the time that loading takes. Stack traces name the lines in dist instead.
process.setSourceMapsEnabled(false);

// A service-account key of 4,096 bits takes about two seconds. The pool and its generator process run as usual.
const script = process.argv[1] ?? '';
if (script.endsWith(path.join('dist', 'main.js'))) {
  const { RsaKeyPool } = require(path.resolve(script, '../infrastructure/pki/rsa-key-pool.js'));
  const { start } = RsaKeyPool.prototype;
  RsaKeyPool.prototype.start = function () {
    this.modulusLength = 2048;
    start.call(this);
  };
}
