// Tunes V8 for checks, which run a lot of code briefly while all cores are busy.
const { setFlagsFromString } = require('node:v8');

// Node.js 20 would spend a third of the CPU time on optimizing functions that are barely hot. Later
// releases do not know this flag.
if (process.versions.node.startsWith('20.')) setFlagsFromString('--interrupt-budget=500000');
// A later spec or file needs the same functions again.
setFlagsFromString('--no-flush-bytecode');
