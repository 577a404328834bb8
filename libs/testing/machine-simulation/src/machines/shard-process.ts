import { EventEmitter } from 'node:events';
import { runShard } from '@kiwi/kiwi-server/processes';
import type { ProcessWorld, ShardProcess } from '@kiwi/kiwi-server/processes';
import { computingMinMs } from '@kiwi/process-limits';
import type { SupervisorLink, SupervisorMessage } from '@kiwi/shard-node';
import { Violation } from '../violation.ts';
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
  const inParent = new EventEmitter();
  const inChild = new EventEmitter();
  const pipe =
    (to: SimulatedProcess, events: EventEmitter) =>
    (message: unknown, handle?: object, sent?: () => void) => {
      const copy = structuredClone(message);
      to.loop.after(pipeMs, () => events.emit('message', copy, handle));
      sent?.();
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
  const kill = (signal: string) => (signal === 'SIGKILL' ? replace(child) : child.terminate());
  const handle = { send: pipe(child, inChild), kill, loop: child.loop };
  return Object.assign(inParent, handle) as unknown as ShardProcess;
}

/** What a supervisor learns from the system about a child that `forkShard` has started. */
export function processorTime(child: ShardProcess): string {
  const { loop } = child as unknown as Pick<SimulatedProcess, 'loop'>;
  return `${loop.wakeUps} ${loop.computingMs}`;
}

/** A supervisor may kill only a process that stands still, or has computed for very long. */
function replace({ loop, name }: SimulatedProcess): void {
  // The clock of the supervisor may be fast, and an earlier pause may have just ended.
  const isBusy = loop.computingMs !== null && loop.computingMs < 0.8 * computingMinMs;
  if (loop.state === 'running' || isBusy) {
    loop.scheduler.abort(new Violation('slow is dead', `${name} is killed, although it works`));
  }
  loop.end();
}
