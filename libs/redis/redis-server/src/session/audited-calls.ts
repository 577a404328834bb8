import type { Audit } from './audit.ts';

type Args = readonly string[];

interface Auditee {
  readonly context: { readonly audit: Audit };
  readonly address: string;
  readonly access: { readonly user: { readonly name: string } };
}

const nothing = () => [];
const firstName = (args: Args) => args.slice(2, 3);
const allNames = (args: Args) => args.slice(2);
const subjectLengthMax = 256;

/** What the record of each command names. Rules, values and code are left out for their secrets. */
const subjects = new Map<string, (args: Args, db?: number) => readonly string[]>([
  ['acl|setuser', firstName],
  ['acl|deluser', allNames],
  ['acl|load', nothing],
  ['acl|save', nothing],
  ['config|set', (args) => allNames(args).filter((_, i) => i % 2 === 0)],
  ['config|unset', allNames],
  ['config|rewrite', nothing],
  ['function|load', (args) => /^#![^\n]*?\bname=(\w+)/.exec(args.at(-1) ?? '')?.slice(1) ?? []],
  ['function|delete', firstName],
  ['function|flush', nothing],
  ['function|restore', nothing],
  ['flushall', nothing],
  ['flushdb', (_, db) => (db === undefined ? [] : [String(db)])],
  ['replicaof', (args) => args.slice(1)],
  ['slaveof', (args) => args.slice(1)],
]);

export const isAudited = (name: string): boolean => subjects.has(name);

/** A call is recorded before it runs, because its outcome may never become known. */
export function auditCall(session: Auditee, name: string, args: Args, db?: number): void {
  const subject = subjects.get(name)?.(args, db).join(' ').slice(0, subjectLengthMax) ?? '';
  const client = session.address;
  const user = session.access.user.name;
  session.context.audit.commandSent({ client, user, command: name.replace('|', ' '), subject });
}
