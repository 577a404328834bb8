import { describe, expect, it } from '@jest/globals';
import { defaultOutputLimits, outputBufferLimit } from './formats.ts';

const set = (text: string) => outputBufferLimit.parse(text, defaultOutputLimits);

function shownAfter(text: string): string {
  const parsed = set(text);
  return typeof parsed === 'string' ? parsed : outputBufferLimit.show(parsed.value);
}

describe('client-output-buffer-limit', () => {
  it('has the defaults of Redis', () => {
    expect(outputBufferLimit.show(defaultOutputLimits)).toBe(
      'normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60',
    );
  });

  it('changes only the given classes, and accepts units', () => {
    expect(shownAfter('normal 1mb 2k 3 pubsub 0 0 0')).toBe(
      'normal 1048576 2000 3 slave 268435456 67108864 60 pubsub 0 0 0',
    );
    expect(shownAfter('replica 1 2 3')).toContain('slave 1 2 3');
    expect(shownAfter('')).toContain('normal 0 0 0');
  });

  it('reports errors as Redis does', () => {
    expect(set('normal 1')).toBe('Wrong number of arguments in buffer limit configuration.');
    expect(set('foo 1 2 3')).toBe('Invalid client class specified in buffer limit configuration.');
    for (const wrong of ['normal a 2 3', 'normal 1 -2 3', 'normal 1 2 x']) {
      expect(set(wrong)).toBe(
        'Error in hard, soft or soft_seconds setting in buffer limit configuration.',
      );
    }
  });
});
