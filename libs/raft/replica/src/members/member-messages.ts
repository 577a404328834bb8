// The messages of `proto/kiwi/replica/v1/members.proto`, which explains their fields.
import { proofOf, provenSecret } from '@kiwi/kernel';

/** Each may be repeated. `return` asks whether a node is still a member, and tells its address. */
export type MemberRequest = { readonly nodeId: string } & (
  | { readonly type: 'join'; readonly address: string; readonly takesFormerId?: boolean }
  | { readonly type: 'return'; readonly address: string; readonly clusterId: string }
  | { readonly type: 'remove'; readonly clusterId: string }
);

export type MemberReply =
  | { readonly type: 'done'; readonly clusterId: string; readonly formerNodeId?: string }
  | { readonly type: 'removed' | 'refused'; readonly reason: string }
  | { readonly type: 'later'; readonly reason: string; readonly leader?: string | undefined };

/** A message as gRPC carries it. */
export interface Sealed {
  readonly type: number;
  readonly proof: Buffer;
}

interface Form<Message extends { readonly type: string }> {
  /** In the order of their numbers, from 1. */
  readonly types: readonly Message['type'][];
  readonly texts: readonly string[];
  /** What the proof covers before the fields. */
  readonly context: readonly string[];
}

export const requestForm: Form<MemberRequest & { readonly nonce: string }> = {
  types: ['join', 'return', 'remove'],
  texts: ['nodeId', 'address', 'clusterId', 'nonce'],
  context: ['kiwi replica asks'],
};

export const replyFormFor = (request: Sealed): Form<MemberReply> => ({
  types: ['done', 'removed', 'refused', 'later'],
  texts: ['clusterId', 'reason', 'leader'],
  context: ['kiwi replica answers', request.proof.toString('hex')],
});

export function seal<Message extends { readonly type: string }>(
  form: Form<Message>,
  message: NoInfer<Message>,
  secret: string,
): Sealed {
  const fields = { ...message, type: form.types.indexOf(message.type) + 1 };
  return { ...fields, proof: proofOf(secret, statementOf(form, fields)) };
}

/** Returns null if the proof is wrong. @throws if a later release has added the type */
export function unseal<Message extends { readonly type: string }>(
  form: Form<Message>,
  { proof, ...fields }: Sealed,
  secret: string,
): Message | null {
  if (provenSecret([secret], statementOf(form, fields), [proof]) === null) return null;
  const type = form.types[fields.type - 1];
  if (type === undefined) throw new Error(`this release knows no message of type ${fields.type}`);
  return { ...fields, type } as Message;
}

function statementOf(
  { context, texts }: Omit<Form<never>, 'types'>,
  fields: Readonly<Record<string, unknown>>,
): string {
  const statement = [...context, fields['type'], ...texts.map((name) => fields[name] ?? '')];
  if (fields['formerNodeId']) statement.push(fields['formerNodeId']);
  return JSON.stringify(statement);
}
