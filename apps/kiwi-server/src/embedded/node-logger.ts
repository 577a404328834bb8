import { Writable } from 'node:stream';
import type { Configuration } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { createLogger } from '@kiwi/observability';
import type { CommonOptions } from './index.ts';

/** The logger gets a stream of its own, because it would add listeners to the host's. */
export function nodeLogger(log: CommonOptions['log'], configuration: Configuration): Logger {
  if (log === undefined || log === false) return silentLogger;
  const print = log === true ? (line: string) => process.stdout.write(`${line}\n`) : log;
  const destination = new Writable({
    write(text: Buffer, _encoding, done) {
      try {
        for (const line of text.toString().trimEnd().split('\n')) print(line);
      } catch {
        // A faulty receiver of the log must not break the node in the middle of a step.
      }
      done();
    },
  });
  const logger = createLogger({ ...configuration.log, destination });
  const { enabled, nodeId } = configuration.cluster;
  return enabled ? logger.child({ node: nodeId }) : logger;
}
