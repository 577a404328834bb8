import type { QueueKind } from '../queue-kind.ts';
import { bullmq } from './bullmq.ts';
import { celery } from './celery.ts';
import { plain } from './plain.ts';
import { rq } from './rq.ts';
import { sidekiq } from './sidekiq.ts';

export const allKinds: readonly QueueKind[] = [plain, bullmq, sidekiq, celery, rq];
