// Loads TypeScript from source, with replaceable exports and deterministic IDs, so that a seed always gives the same run.
const { readTypeScript } = require('../support/typescript.cjs');

const NOBODY = 'some-host';

/** Replacement exports, by file. */
const replaced = {
  'src/platform/ids.ts': () => require('./support/numbered-ids'),
  // Only listed so that a mutant can replace its exports.
  'src/database/statements/backup-status.ts': () => ({}),
  'src/database/statements/read-cluster-records.ts': () => require('./database/cluster-records'),
  'src/infrastructure/prisma/clusters/fenced-statements.ts': () => require('./database/cluster-records'),
  'src/domain/shared/decode-stored.ts': ({ decodeStored }) => ({
    decodeStored: require('./schema-invariant').watchDecoder(decodingOnce(decodeStored)),
  }),
  'src/domain/machine-config/render/render-machine-config.ts': ({ renderMachineConfig }) => {
    const render = remembered((input) => renderMachineConfig(JSON.parse(input)));
    return {
      renderMachineConfig: ({ hostname, ...input }) =>
        render(JSON.stringify({ ...input, hostname: NOBODY })).replaceAll(NOBODY, hostname),
    };
  },
  'src/domain/machine-config/validate/validate-machine-config.ts': ({ validateMachineConfig }) => {
    const validate = remembered(validateMachineConfig);
    return {
      validateMachineConfig: (text, version) =>
        validate(text.replace(/hostname: .*/, `hostname: ${NOBODY}`), version),
    };
  },
};

readTypeScript((module, name) => {
  if (name in replaced || /^src\/(domain|reconcile)\//.test(name)) {
    // Importers read an export on each use, so replacements apply at once.
    const open = Object.defineProperty({ ...module.exports }, '__esModule', { value: true });
    module.exports = Object.assign(open, replaced[name]?.(module.exports));
  }
});

/** Decodes each stored object once. A table replaces a value that changes, and most values outlast many reconciles. */
function decodingOnce(decode) {
  const known = new WeakMap();
  return (schema, stored) => {
    if (!(stored instanceof Object)) {
      return decode(schema, stored);
    }
    if (known.get(stored)?.schema !== schema) {
      known.set(stored, { schema, decoded: decode(schema, stored) });
    }
    return known.get(stored).decoded;
  };
}

/** Caches configs, because thousands of runs render the same few. */
function remembered(work) {
  const known = new Map();
  return (text, ...rest) => {
    const key = [text, ...rest].join();
    if (!known.has(key)) {
      known.set(key, work(text, ...rest));
    }
    return known.get(key);
  };
}
