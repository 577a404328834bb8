import { EventEmitter } from 'node:events';
import { runShard } from '@kiwi/kiwi-server/processes';
import type { ProcessWorld, ShardProcess, SupervisorLink } from '@kiwi/kiwi-server/processes';
import type { SupervisorMessage } from '@kiwi/shard-node';
import type { SimulatedProcess } from './simulated-process.ts';

/** The time that a message between two processes of a machine takes. */
const pipeMs = 0.25;

/** Does what `fork` does for a supervisor: it starts the child, and connects the two. */
export function forkShard(
  parent: SimulatedProcess,
  child: SimulatedProcess,
  startUpMs: number,
  world: () => ProcessWorld,
): ShardProcess {
  const [inParent, inChild] = [new EventEmitter(), new EventEmitter()];
  const pipe = (to: SimulatedProcess, events: EventEmitter) => (message: unknown) => {
    const copy = structuredClone(message);
    to.loop.after(pipeMs, () => events.emit('message', copy));
  };
  const link: SupervisorLink = {
    tell: pipe(parent, inParent),
    onMessage: (listener) => void inChild.on('message', listener),
  };
  child.run(startUpMs, async () => {
    link.tell({ type: 'hello' });
    await new Promise((resolve) => {
      inChild.once('message', (start: SupervisorMessage & { type: 'start' }) =>
        resolve(runShard(start, link, child.logger, world())),
      );
    });
  });
  const forget = parent.loop.onEnd(() => child.loop.after(pipeMs, () => child.loop.end()));
  child.loop.onEnd(() => {
    forget();
    parent.loop.after(pipeMs, () => inParent.emit('exit', null, 'its end'));
  });
  const handle = { send: pipe(child, inChild), kill: () => child.terminate() };
  return Object.assign(inParent, handle) as unknown as ShardProcess;
}
