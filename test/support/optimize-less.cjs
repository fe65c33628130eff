// Loaded by test installations and by the fault simulation, whose processes are too short to win back the time of V8's optimizing compilers.
const { setFlagsFromString } = require('node:v8');

// Optimizing Prisma's WebAssembly takes each process over a second.
setFlagsFromString('--liftoff-only');
// With inlining, TurboFan takes up to a third of a process's CPU time.
setFlagsFromString('--no-turbo-inlining');
// Later versions of Node do not have this flag.
if (process.versions.node.startsWith('20.')) {
  setFlagsFromString('--interrupt-budget=300000');
}
