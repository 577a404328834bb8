// Tunes V8 for checks, which run a lot of code briefly while all cores are busy.
const { setFlagsFromString } = require('node:v8');

// A later spec or file needs the same functions again.
setFlagsFromString('--no-flush-bytecode');
