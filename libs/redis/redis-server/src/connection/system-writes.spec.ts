import { describe, expect, test } from '@jest/globals';
import { SystemWrites } from './direct-writes.ts';
import type { WritableHandle, WriteRequest } from './direct-writes.ts';

class Request implements WriteRequest {
  handle!: WritableHandle;
  oncomplete = (): void => undefined;
}

/** A handle whose system accepts nothing immediately while `isFull`, and fails while `isBroken`. */
abstract class TestHandle {
  written = '';
  writeQueueSize = 0;
  isFull = false;
  isBroken = false;

  abstract writeLatin1String(...args: unknown[]): unknown;
  /** Writes a text as the stream of this Node.js does. */
  abstract streamWrites(text: string): unknown;

  protected take(text: string): number {
    if (this.isBroken) return -32;
    this.written += text;
    if (this.isFull) this.writeQueueSize += text.length;
    return 0;
  }
}

/** Ends the process when it gets no request, like Node.js 20. */
class ExpectsRequest extends TestHandle {
  readonly requests: unknown[] = [];

  writeLatin1String(request: unknown, text: string): number {
    if (!(request instanceof Request)) throw new Error('the process ends here');
    this.requests.push(request);
    return this.take(text);
  }

  streamWrites(text: string): number {
    return this.writeLatin1String(new Request(), text);
  }
}

/** This handle behaves like that of Node.js 24.22 and later. */
class ReturnsRequest extends TestHandle {
  writeLatin1String(request: null, text: string): number | Request {
    if (request !== null) throw new Error('the process ends here');
    const status = this.take(text);
    return status === 0 && this.isFull ? new Request() : status;
  }

  streamWrites(text: string): number | Request {
    return this.writeLatin1String(null, text);
  }
}

/** No release does this yet. */
class ExpectsTextAlone extends TestHandle {
  writeLatin1String(text: string, ...rest: unknown[]): number {
    if (typeof text !== 'string' || rest.length > 0) throw new Error('the process ends here');
    return this.take(text);
  }

  streamWrites(text: string): number {
    return this.writeLatin1String(text);
  }
}

/** No release does this either. It returns no result of the write. */
class ReturnsNothing extends TestHandle {
  writeLatin1String(request: unknown, text: string): void {
    this.take(text);
  }

  streamWrites(text: string): void {
    this.writeLatin1String(null, text);
  }
}

const written = (writes: SystemWrites, handle: TestHandle, text: string) =>
  writes.write(handle as unknown as WritableHandle, text);

describe.each([
  ['expects a request with each write', ExpectsRequest],
  ['returns a request where a write is not over at once', ReturnsRequest],
])('a Node.js that %s', (_, Handle) => {
  test('is called as its own stream calls it', () => {
    const writes = new SystemWrites();
    const handle = new Handle();
    expect(written(writes, handle, 'not written')).toBeNull();
    handle.streamWrites('a');
    expect(written(writes, handle, 'b')).toBe(0);
    expect(written(writes, new Handle(), 'another socket')).toBe(0);
    expect(handle.written).toBe('ab');
  });

  test('reports pending writes and errors', () => {
    const writes = new SystemWrites();
    const handle = new Handle();
    written(writes, handle, '');
    handle.streamWrites('a');
    handle.isFull = true;
    const first = written(writes, handle, 'b');
    expect(first).toBeInstanceOf(Request);
    expect(written(writes, new Handle(), 'c')).toBe(0);
    const second = written(writes, handle, 'd');
    expect(second).toBeInstanceOf(Request);
    expect(second).not.toBe(first);
    handle.isBroken = true;
    expect(written(writes, handle, 'e')).toBe(-32);
  });

  test('is also learned from a write that does not complete immediately', () => {
    const writes = new SystemWrites();
    const handle = new Handle();
    handle.isFull = true;
    written(writes, handle, '');
    handle.streamWrites('a');
    expect(written(writes, new Handle(), 'b')).toBe(0);
  });
});

test('one request serves all writes that complete immediately', () => {
  const writes = new SystemWrites();
  const handle = new ExpectsRequest();
  written(writes, handle, '');
  handle.streamWrites('a');
  for (let i = 0; i < 5; i++) written(writes, handle, 'b');
  expect(new Set(handle.requests).size).toBe(2);
});

test.each([
  ['has another call', ExpectsTextAlone],
  ['does not tell how a write went', ReturnsNothing],
])('a Node.js that %s is left to its streams', (_, Handle) => {
  const writes = new SystemWrites();
  const handle = new Handle();
  for (const text of ['a', 'b', 'c']) {
    expect(written(writes, handle, text)).toBeNull();
    handle.streamWrites(text);
  }
  expect(handle.written).toBe('abc');
});

test('a handle that does not report unwritten bytes is left to its stream', () => {
  const writes = new SystemWrites();
  const handle = new ExpectsRequest();
  Reflect.deleteProperty(handle, 'writeQueueSize');
  for (const text of ['a', 'b']) {
    expect(written(writes, handle, text)).toBeNull();
    handle.streamWrites(text);
  }
});
