import { lookUp } from '@kiwi/datatypes';
import type { ReplyEncoder } from '@kiwi/resp-protocol';

const writers: Readonly<Record<string, (reply: ReplyEncoder) => void>> = {
  string: (reply) => reply.bulk('Hello World'),
  integer: (reply) => reply.integer(12345),
  double: (reply) => reply.double('3.141'),
  bignum: (reply) => reply.bigNumber('1234567999999999999999999999999999999'),
  null: (reply) => reply.null(),
  array: (reply) => {
    reply.array(3);
    for (let i = 0; i < 3; i++) reply.integer(i);
  },
  set: (reply) => {
    reply.set(3);
    for (let i = 0; i < 3; i++) reply.integer(i);
  },
  map: (reply) => {
    reply.map(3);
    for (let i = 0; i < 3; i++) {
      reply.integer(i);
      reply.boolean(i === 1);
    }
  },
  attrib: (reply) => {
    if (reply.protocol === 3) {
      reply.raw('|1\r\n');
      reply.bulk('key-popularity');
      reply.array(2);
      reply.bulk('key:123');
      reply.integer(90);
    }
    reply.bulk('Some real reply following the attribute');
  },
  push: (reply) => {
    if (reply.protocol === 2) return reply.error('ERR RESP2 is not supported by this command');
    reply.push(2);
    reply.bulk('server-cpu-usage');
    reply.integer(42);
  },
  verbatim: (reply) => reply.verbatim('txt', 'This is a verbatim\nstring'),
  true: (reply) => reply.boolean(true),
  false: (reply) => reply.boolean(false),
};

/**
 * DEBUG PROTOCOL writes a reply of the named type, for testing clients. Attributes are not
 * supported, because Kiwi never sends any.
 */
export function writeProtocolExample(reply: ReplyEncoder, form: string): void {
  const write = lookUp(writers, form.toLowerCase());
  if (write !== undefined) return write(reply);
  const names = Object.keys(writers).join('|');
  reply.error(`ERR Wrong protocol type name. Please use one of the following: ${names}`);
}
