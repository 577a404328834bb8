const bulk = (text) => `$${text.length}\r\n${text}\r\n`;
const frame = (args) => `*${args.length}\r\n${args.map(bulk).join('')}`;

const value = 'x'.repeat(38);
/** Twenty fields, which are 1 kB as JSON. */
const fields = Array.from({ length: 20 }, (_, i) => [`field${10 + i}`, value]);
const document = JSON.stringify(Object.fromEntries(fields));
const fieldOf = (n) => fields[n % fields.length][0];

/** Each kind of request has the arguments for the key with a number, and the reply. */
export const fillings = [
  { argsOf: (n) => ['HSET', `hash:${n}`, ...fields.flat()], reply: `:${fields.length}\r\n` },
  { argsOf: (n) => ['JSON.SET', `json:${n}`, '$', document], reply: '+OK\r\n' },
];

export const requests = {
  HGET: { argsOf: (n) => ['HGET', `hash:${n}`, fieldOf(n)], reply: bulk(value) },
  HSET: { argsOf: (n) => ['HSET', `hash:${n}`, fieldOf(n), value], reply: ':0\r\n' },
  'JSON.GET': {
    argsOf: (n) => ['JSON.GET', `json:${n}`, `$.${fieldOf(n)}`],
    reply: bulk(`["${value}"]`),
  },
  'JSON.SET': {
    argsOf: (n) => ['JSON.SET', `json:${n}`, `$.${fieldOf(n)}`, `"${value}"`],
    reply: '+OK\r\n',
  },
};

/** Pipelines that use each key once, and the reply to each. They are encoded before the run. */
export function pipelinesOf({ argsOf, reply }, keys, depth) {
  const pipelines = Array.from({ length: Math.floor(keys / depth) }, (_, n) =>
    Buffer.from(Array.from({ length: depth }, (_, i) => frame(argsOf(n * depth + i))).join('')),
  );
  return { pipelines, reply: Buffer.from(reply.repeat(depth)) };
}
