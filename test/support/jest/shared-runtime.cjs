// Loads src and the packages once for each worker. Jest would load them again for every suite, which takes longer than
// most suites. Test files are still loaded for each suite, and so is everything in a suite that calls jest.mock.
const { isBuiltin } = require('node:module');
const path = require('node:path');
const { default: Runtime } = require('jest-runtime');

const SOURCE = path.join(__dirname, '../../../src', path.sep);

const isShared = (from, name) =>
  name.startsWith('.')
    ? path.resolve(from, '..', name).startsWith(SOURCE)
    : !isBuiltin(name) && !name.startsWith('@jest/') && !from.includes('node_modules');

/** Never torn down. */
let shared;

module.exports = class SharedRuntime extends Runtime {
  constructor(...args) {
    super(...args);
    shared ??= new Runtime(...args);
  }

  setMock(...args) {
    this.hasMocks = true;
    super.setMock(...args);
  }

  requireModuleOrMock(from, name) {
    return !this.hasMocks && isShared(from, name)
      ? shared.requireModuleOrMock(from, name)
      : super.requireModuleOrMock(from, name);
  }

  /** Jest maps stack traces with the source maps of one runtime. */
  getSourceMaps() {
    const own = super.getSourceMaps();
    const get = (file) => own.get(file) ?? shared.getSourceMaps().get(file);
    return { get, [Symbol.iterator]: () => own.entries() };
  }
};
