// Preloaded by `--planted-leak`, to show that the comparison can fail. It keeps 2 kB of heap
// for each connection, and an open file for every hundredth.
import { subscribe } from 'node:diagnostics_channel';
import { openSync } from 'node:fs';

const kept: number[][] = [];

subscribe('net.server.socket', () => {
  kept.push(Array.from({ length: 256 }, () => kept.length));
  if (kept.length % 100 === 0) openSync(process.execPath, 'r');
});
