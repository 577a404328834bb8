// Freezes the process at random moments, as a busy machine does. `npm run test:pauses` loads this
// file into Jest and the servers that it starts, so that rare races show more often. It is
// JavaScript, because some threads of a server have no room for the compiler of TypeScript.
const pauseMsMax = Number(process.env.TEST_PAUSE_MS ?? 250);
const nobodyWakes = new Int32Array(new SharedArrayBuffer(4));

function pauseLater() {
  setTimeout(pause, Math.random() * 4 * pauseMsMax).unref();
}

function pause() {
  Atomics.wait(nobodyWakes, 0, 0, Math.random() ** 2 * pauseMsMax);
  pauseLater();
}

pauseLater();
