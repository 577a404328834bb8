import { it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { soak } from '../soak.ts';

needs(it, 'langgraph-python')(
  'a LangGraph program resumes from its last acknowledged checkpoint after the leader was killed',
  async () => {
    await soak(['--preset=agent', '--rounds=1', '--seed=1']);
  },
);
