import { describe, expect, it } from '@jest/globals';
import { runtimeProblem } from './runtime.ts';

describe('the runtime', () => {
  it.each(['8.17.0', '20.20.2', '25.9.0', '26.3.1'])('is refused if it is Node.js %s', (node) => {
    expect(runtimeProblem({ node })).toBe(
      `Kiwi needs Node.js 26.4 or newer, but this is Node.js ${node}.`,
    );
  });

  it.each(['26.4.0', '26.10.0', '27.0.0-nightly', '100.1.0'])(
    'is accepted if it is Node.js %s',
    (node) => {
      expect(runtimeProblem({ node })).toBeNull();
    },
  );

  it.each(['bun', 'deno'])('is accepted if it is %s, whichever Node.js that reports', (name) => {
    expect(runtimeProblem({ node: '24.3.0', [name]: '2.0.0' })).toBeNull();
  });
});
