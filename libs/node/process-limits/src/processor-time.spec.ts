import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { processorTimeOf } from './processor-time.ts';

describe('the CPU time of another process', () => {
  it('changes while it computes, stays while it is stopped, and is null after its end', async () => {
    const child = spawn(process.execPath, ['-e', 'process.title = "a) b c"; for (;;);']);
    const time = () => processorTimeOf(child.pid as number);
    try {
      const seen = new Set<string | null>();
      while (seen.add(time()).size < 10) await sleep(10);
      child.kill('SIGSTOP');
      for (let before: string | null = null; before !== time(); await sleep(100)) before = time();
      expect(time()).toMatch(/\d/);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    expect(time()).toBeNull();
  });
});
