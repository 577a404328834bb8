// A topic is a call that travels as lists of words inside the call `ask`. Release 1.4 sends the
// calls about clients and statistics in that form. A new call is declared with `rpc`.
import { rpc } from './rpc.ts';
import type { Call } from './rpc.ts';
import { integer, message, repeated, text } from './schemas.ts';

/**
 * The receiver reports on its clients or statistics, or changes them. The declaration of each topic
 * says what the words and rows hold. The caller has checked the permissions of its client.
 */
const ask = rpc(
  'ask',
  message({ topic: text, words: repeated(text), clientId: integer, clientAddress: text }),
  message({ rows: repeated(repeated(text)) }),
);

/** Turns a value into words and back. */
export interface Words<Value> {
  encode(value: Value): readonly string[];
  decode(words: readonly string[]): Value;
}

export const noWords: Words<null> = { encode: () => [], decode: () => null };
export const oneText: Words<string> = { encode: (one) => [one], decode: ([one = '']) => one };
export const texts: Words<readonly string[]> = { encode: (all) => all, decode: (all) => all };
export const oneNumber: Words<number> = {
  encode: (one) => [String(one)],
  decode: ([one]) => Number(one),
};
export const numbers: Words<readonly number[]> = {
  encode: (all) => all.map(String),
  decode: (all) => all.map(Number),
};

interface TopicRequest<Args> {
  /** The client in whose name the process asks. */
  readonly client: { readonly id: number; readonly address: string };
  readonly args: Args;
}

export type Topic<Args, Row> = Call<TopicRequest<Args>, readonly Row[]>;

/** Declares a topic. It is served and called like any other call. */
export function topic<Args, Row>(
  name: string,
  argWords: Words<Args>,
  rowWords: Words<Row>,
): Topic<Args, Row> {
  return {
    name: ask.name,
    topic: name,
    encodeRequest: ({ client, args }) => ({
      topic: name,
      words: argWords.encode(args),
      clientId: client.id,
      clientAddress: client.address,
    }),
    decodeRequest(json) {
      const { words, clientId, clientAddress } = ask.decodeRequest(json);
      return { client: { id: clientId, address: clientAddress }, args: argWords.decode(words) };
    },
    encodeResponse: (rows) => ({ rows: rows.map((row) => rowWords.encode(row)) }),
    decodeResponse: (json) => ask.decodeResponse(json).rows.map((row) => rowWords.decode(row)),
  };
}
