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

/** The source maps of the current suite's own files. */
let ownSourceMaps = new Map();

/** One object for all suites, because Jest parses the packages' source maps again for each new one. */
const sourceMaps = {
  get: (file) => ownSourceMaps.get(file) ?? shared.getSourceMaps().get(file),
  [Symbol.iterator]: () => ownSourceMaps.entries(),
};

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

  /** Jest's test runner has a suite's state, and is loaded by its path. The packages that it requires are shared. */
  requireInternalModule(from, name) {
    return name === undefined ? super.requireInternalModule(from) : shared.requireInternalModule(from, name);
  }

  /** Jest maps stack traces with the source maps of one runtime. */
  getSourceMaps() {
    ownSourceMaps = super.getSourceMaps();
    return sourceMaps;
  }
};
