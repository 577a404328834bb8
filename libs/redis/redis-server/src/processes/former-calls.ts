// A member that runs Kiwi 1.2 has a pair of messages for each of its calls. Delete this file and
// those messages when 1.2 can no longer be a peer.
import { peerMessage } from '@kiwi/coordinator';
import type { Question } from './question.ts';

export interface Reply {
  readonly result?: unknown;
  readonly error?: string | undefined;
}

type Message = [kind: number, payload: Uint8Array];

export interface CallEnds {
  called(from: string, call: unknown, encode: (reply: Reply) => Message): void;
  replied(from: string, id: number, reply: Reply): void;
}

const { clientsQuestion, clientsAnswer, consoleQuestion, consoleReport } = peerMessage;
const { mixingQuestion, mixingReport } = peerMessage;

/** Returns null for a call that 1.2 does not know. */
export function formerCall(
  id: number,
  name: string,
  request: unknown,
): { id: number; message: Message } | null {
  // A report names no question, but the console has only one in flight.
  if (name === 'observe') return { id: 0, message: consoleQuestion.of(request) };
  if (name === 'reportMixing') return { id, message: mixingQuestion.of({ id }) };
  if (name === 'ask') return { id, message: clientsQuestion.of({ id, body: request }) };
  if (name !== 'setParameters') return null;
  const [clientAddress, , topic, ...words] = request as string[];
  if (topic !== 'requirepass' || words.length > 1) return null;
  return formerCall(id, 'ask', { topic, words, clientId: 0, clientAddress });
}

export function formerReceivers({ called, replied }: CallEnds) {
  return [
    consoleQuestion.to((from, body) =>
      called(from, ['observe', body], ({ result = null }) => consoleReport.of(result)),
    ),
    mixingQuestion.to((from, { id }) =>
      called(from, ['reportMixing', null], ({ result: body = null }) =>
        mixingReport.of({ id, body }),
      ),
    ),
    clientsQuestion.to((from, { id, body }) => {
      const { topic, words, clientAddress } = body as Question;
      const isPassword = topic === 'requirepass';
      const call = isPassword
        ? ['setParameters', [clientAddress, 'SET', topic].concat(words)]
        : ['ask', body];
      called(from, call, ({ result = { rows: [] }, error }) =>
        clientsAnswer.of({ id, body: error ?? result }),
      );
    }),
    consoleReport.to((from, result) => replied(from, 0, { result })),
    mixingReport.to((from, { id, body }) => replied(from, id, { result: body })),
    clientsAnswer.to((from, { id, body }) =>
      replied(from, id, typeof body === 'string' ? { error: body } : { result: body }),
    ),
  ];
}
