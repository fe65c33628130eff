// One global object for all suites of a worker, so that they can share loaded modules (see shared-runtime.cjs).
// It is an ordinary global object: Jest's own is a proxy, which slows down every use of `Object` or `Math`.
const { AsyncLocalStorage } = require('node:async_hooks');
const v8 = require('node:v8');
const vm = require('node:vm');
const { ModernFakeTimers } = require('@jest/fake-timers');
const { ModuleMocker } = require('jest-mock');
const { installCommonGlobals } = require('jest-util');

// Optimizing Prisma's WebAssembly costs more than it saves here.
v8.setFlagsFromString('--liftoff-only');
// On a host with much memory, V8 lets the heap grow to four times its live objects before it collects.
v8.setFlagsFromString('--heap-growing-percent=60');
// No test needs the host's CAs, which would triple the time that each child Node takes to start.
delete process.env.NODE_EXTRA_CA_CERTS;

function createGlobal() {
  const global = vm.createContext(vm.constants.DONT_CONTEXTIFY);
  for (const name of Object.getOwnPropertyNames(globalThis).filter((one) => !(one in global))) {
    // Lazy, because reading some of Node's globals prints a warning.
    const set = (value) =>
      Object.defineProperty(global, name, { value, configurable: true, writable: true })[name];
    Object.defineProperty(global, name, { configurable: true, get: () => set(globalThis[name]), set });
  }
  Object.assign(global, { global, ArrayBuffer, Uint8Array });
  for (const name of ['dispose', 'asyncDispose']) global.Symbol[name] ??= Symbol[name];
  global.Error.stackTraceLimit = 100;
  return installCommonGlobals(global, {}, 'off');
}

/** Deprecations that our own calls cause. Node reports each only once in a process, so only the first test with one fails. */
const FORBIDDEN = /TLS ServerName to an IP address|client is already executing a query/;
const deprecations = [];
process.on('warning', (warning) => {
  if (FORBIDDEN.test(warning.message)) deprecations.push(warning);
});

/**
 * Jest creates a storage for each suite and never disables it. Before Node 24, every new promise visits all enabled
 * storages. A disabled one enables itself at its next `run`.
 */
const enabledStorages = new Set();
/** Each timer, socket and promise holds the store of the test or hook that created it, and may outlive the suite. */
const jestStores = [];
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (store, ...args) {
  enabledStorages.add(this);
  if (store?.test || store?.hook) jestStores.push(store);
  return run.call(this, store, ...args);
};

const global = createGlobal();
const { exit, env } = global.process;

module.exports = class SharedEnvironment {
  global = global;
  moduleMocker = new ModuleMocker(global);
  fakeTimers = null;

  constructor({ projectConfig }) {
    this.fakeTimersModern = new ModernFakeTimers({ config: projectConfig, global });
    Object.assign(global.process, { exit, env: { ...env } });
  }

  async setup() {}

  handleTestEvent(event, state) {
    if (event.name === 'test_fn_success') event.test.errors.push(...deprecations.splice(0));
    if (event.name === 'run_finish') state.unhandledErrors.push(...deprecations.splice(0));
  }

  /** Removes what Jest keeps on the global object for one suite. */
  async teardown() {
    this.fakeTimersModern.dispose();
    for (const name of ['EVENT_HANDLERS', 'TEST_TIMEOUT_SYMBOL']) global[Symbol.for(name)] = undefined;
    // Each suite's state has a new symbol, and holds its tests with all that they refer to.
    for (const symbol of Object.getOwnPropertySymbols(global)) {
      if (symbol.description === 'JEST_STATE_SYMBOL') delete global[symbol];
    }
    for (const storage of enabledStorages) storage.disable();
    enabledStorages.clear();
    for (const store of jestStores.splice(0)) Object.assign(store, { test: undefined, hook: undefined });
  }

  exportConditions() {
    return ['node', 'node-addons'];
  }

  getVmContext() {
    return global;
  }
};
