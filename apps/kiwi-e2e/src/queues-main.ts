import { exitAtSignals } from './harness/command-line.ts';
import { parseSoakOptions, soakQueues } from './queues/queue-soak.ts';

/**
 * The queue soak: `nx run kiwi-e2e:queues -- [--kills=20] [--shards=4] [--queues=plain,rq]
 * [--rolling-restarts=1] [--keep]`. Exits with status 1 if a job or a worker is lost without an
 * allowed cause.
 */
const options = parseSoakOptions(process.argv.slice(2));

// The soak kills its programs at an exit, which a signal would skip.
exitAtSignals();

const hasPassed = await soakQueues(options, (line) => console.log(line));
process.exit(hasPassed ? 0 : 1);
