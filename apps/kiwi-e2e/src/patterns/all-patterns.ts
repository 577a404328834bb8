import { cache } from './applications/cache.ts';
import { delayedJobs } from './applications/delayed-jobs.ts';
import { fixedWindow } from './applications/fixed-window.ts';
import { leaderboard } from './applications/leaderboard.ts';
import { lock } from './applications/lock.ts';
import { pubSub } from './applications/pub-sub.ts';
import { rateLimitedJobs } from './applications/rate-limited-jobs.ts';
import { repeatedJobs } from './applications/repeated-jobs.ts';
import { requestLog } from './applications/request-log.ts';
import { semaphore } from './applications/semaphore.ts';
import { sessions } from './applications/sessions.ts';
import { slidingWindow } from './applications/sliding-window.ts';
import { streamConsumers } from './applications/stream-consumers.ts';
import { timeIds } from './applications/time-ids.ts';
import { tokenBucket } from './applications/token-bucket.ts';
import type { Pattern } from './driver/pattern.ts';

export const patterns: Readonly<Record<string, Pattern>> = {
  'fixed-window': fixedWindow,
  'sliding-window': slidingWindow,
  'request-log': requestLog,
  'token-bucket': tokenBucket,
  lock,
  semaphore,
  cache,
  sessions,
  'delayed-jobs': delayedJobs,
  'repeated-jobs': repeatedJobs,
  'rate-limited-jobs': rateLimitedJobs,
  'time-ids': timeIds,
  leaderboard,
  'stream-consumers': streamConsumers,
  'pub-sub': pubSub,
};
