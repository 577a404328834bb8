import { Worker } from 'node:worker_threads';
import { expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import { builtProgram } from '../testing/built-program.ts';
import { IoThreads } from './io-threads.ts';

it('gives no client to a thread at which descriptors do not arrive', async () => {
  const errors: unknown[] = [];
  const logger = { ...silentLogger, error: (_: string, fields?: object) => errors.push(fields) };
  const broken = new IoThreads({ certificates: null, clientCertificates: 'off', logger });
  const loseHandles = `
    const { Pipe } = process.binding('pipe_wrap');
    Object.defineProperty(Pipe.prototype, 'pendingHandle', { get: () => null, set() {} });`;
  await broken.start(1, (file, options) => {
    const program = `${loseHandles} import(${JSON.stringify(builtProgram(file).href)});`;
    return new Worker(program, { ...options, eval: true });
  });
  expect([broken.count, broken.missing]).toEqual([0, 1]);
  expect(errors).toMatchObject([{ error: { message: expect.stringContaining('self-test') } }]);
});
