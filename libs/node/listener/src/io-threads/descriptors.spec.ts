import { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import { takeInput } from './descriptors.ts';

it.each([[[]], [['first']], [['first ', 'second ', 'third']]])(
  'a socket that moves to a thread takes along all that it has read: %j',
  (chunks) => {
    const _handle = { readStop: () => undefined };
    const socket = Object.assign(new Readable({ read: () => undefined }), { _handle });
    for (const chunk of chunks) socket.push(chunk);
    expect(takeInput(socket).toString()).toBe(chunks.join(''));
  },
);
