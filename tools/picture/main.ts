// Draws docs/images/failover.svg from a real failover: npm run picture.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runProgram, say } from '../bench/common/program.ts';
import { build } from '../cluster/build.ts';
import { drawFailover } from './draw-failover.ts';
import { recordFailover } from './record-failover.ts';

const target = fileURLToPath(new URL('../../docs/images/failover.svg', import.meta.url));

const definition = {
  command: 'picture --',
  summary:
    'Kills the leader of three nodes with kill -9 while a client counts, and draws what happened\n' +
    'into docs/images/failover.svg. Fails if the client gets an error, or a write is lost or doubled.',
  numbers: {},
} as const;

build();
await runProgram(definition, async ({ options, directory, cleanup }) => {
  const { startNodes } = await import('../bench/failover/nodes.ts');
  const nodes = await startNodes(directory, options.nodeFlags);
  cleanup(() => nodes.stop());
  const failover = await recordFailover(nodes);
  writeFileSync(target, drawFailover(failover));
  say(`All ${failover.counter} acknowledged writes are in the counter. Wrote ${target}.`);
});
