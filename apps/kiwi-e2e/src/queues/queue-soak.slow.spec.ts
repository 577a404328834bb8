import { expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { parseSoakOptions, soakQueues } from './queue-soak.ts';

const withLibraries = needs(it, 'celery', 'rq', 'ruby', 'sidekiq');

withLibraries(
  'BullMQ, Sidekiq, Celery, RQ and BRPOP survive a rolling restart, and lose no job that is pushed after the leader was killed',
  async () => {
    const story: string[] = [];
    const hasPassed = await soakQueues(parseSoakOptions(['--kills=1']), (line) => story.push(line));
    // A failure must name the missing jobs, because their timing differs in each run.
    expect({ hasPassed, story }).toEqual({ hasPassed: true, story });
  },
  600_000,
);
