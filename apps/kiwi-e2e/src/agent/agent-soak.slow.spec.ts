import { expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { soakAgent } from './agent-soak.ts';

needs(it, 'langgraph-python')(
  'a LangGraph program resumes from its last acknowledged checkpoint after the leader was killed',
  async () => {
    const story: string[] = [];
    const hasPassed = await soakAgent({ kills: 1, shards: 1 }, (line) => story.push(line));
    expect({ hasPassed, story }).toEqual({ hasPassed: true, story });
  },
  600_000,
);
