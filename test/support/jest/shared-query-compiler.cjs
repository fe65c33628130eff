// Prisma's query compiler, shared by all clients of a worker. Each client would parse the schema and compile its queries
// again, and the tests create hundreds of clients. A plan depends only on the compiler's options and on the query.
const { LRUCache } = require('lru-cache');
// By its path, because Jest maps its name to this file.
const runtime = require('../../../node_modules/@prisma/client/runtime/query_compiler_fast_bg.postgresql.js');

const compilers = new Map();

function createShared(options) {
  const compiler = new runtime.QueryCompiler(options);
  const plans = new LRUCache({
    maxSize: 2 ** 20,
    sizeCalculation: (_plan, query) => query.length,
    memoMethod: (query) => compiler.compile(query),
  });
  return {
    compile: (query) => plans.memo(query),
    compileBatch: (queries) => compiler.compileBatch(queries),
    free() {},
  };
}

function QueryCompiler(options) {
  const key = JSON.stringify(options);
  if (!compilers.has(key)) compilers.set(key, createShared(options));
  return compilers.get(key);
}

module.exports = { ...runtime, QueryCompiler };
