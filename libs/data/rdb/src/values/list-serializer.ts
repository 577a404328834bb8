import { ListValue } from '@kiwi/datatypes';
import type { ReadonlyListValue } from '@kiwi/datatypes';
import { readListpack, writeListpack } from '../packed/listpack.ts';
import { readZiplist } from '../packed/ziplist.ts';
import { MalformedPayload } from '../primitives/rdb-reader.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { rdbTypes } from './rdb-types.ts';

/** The kinds of quicklist nodes: a single element, or a listpack. */
const plainNode = 1;
const packedNode = 2;

/** Size limit of a node. A longer element gets a plain node. */
const nodeBytesMax = 8192;
/** Most bytes that a listpack adds to an element. */
const elementOverhead = 11;

/** Writes the type and the list. */
export function writeList(writer: RdbWriter, list: ReadonlyListValue): void {
  const nodes: (readonly string[])[] = [];
  let open: string[] = [];
  let bytes = 0;
  list.forRange(0, list.size, (element) => {
    const needed = element.length + elementOverhead;
    if (open.length > 0 && bytes + needed > nodeBytesMax) {
      nodes.push(open);
      open = [];
      bytes = 0;
    }
    if (needed > nodeBytesMax) nodes.push([element]);
    else {
      open.push(element);
      bytes += needed;
    }
  });
  if (open.length > 0) nodes.push(open);
  writeListHead(writer, nodes.length);
  for (const node of nodes) writeListNode(writer, node);
}

/** Writes the type. This many nodes must follow. */
export function writeListHead(writer: RdbWriter, nodes: number): void {
  writer.type(rdbTypes.listQuicklist);
  writer.size(nodes);
}

export function writeListNode(writer: RdbWriter, elements: readonly string[]): void {
  const [first = ''] = elements;
  const isPlain = elements.length === 1 && first.length + elementOverhead > nodeBytesMax;
  writer.size(isPlain ? plainNode : packedNode);
  writer.string(isPlain ? first : writeListpack(elements));
}

export function readList(reader: RdbReader): ListValue {
  const list = new ListValue();
  const count = reader.count();
  for (let i = 0; i < count; i++) list.pushLast(reader.string());
  return list;
}

export function readQuicklist(reader: RdbReader): ListValue {
  const list = new ListValue();
  const count = reader.count();
  for (let i = 0; i < count; i++) {
    const kind = reader.size();
    const node = reader.string();
    if (kind === plainNode) list.pushLast(node);
    else if (kind === packedNode)
      for (const element of readListpack(node, reader)) list.pushLast(element);
    else throw new MalformedPayload('a node of an unknown kind');
  }
  return notEmpty(list);
}

/** The encoding before Redis 3.2. */
export function readListZiplist(reader: RdbReader): ListValue {
  const list = new ListValue();
  for (const element of readZiplist(reader.string(), reader)) list.pushLast(element);
  return notEmpty(list);
}

/** The encoding before Redis 7.0. */
export function readQuicklistOfZiplists(reader: RdbReader): ListValue {
  const list = new ListValue();
  const count = reader.count();
  for (let i = 0; i < count; i++) {
    for (const element of readZiplist(reader.string(), reader)) list.pushLast(element);
  }
  return notEmpty(list);
}

function notEmpty(list: ListValue): ListValue {
  if (list.size === 0) throw new MalformedPayload('an empty list');
  return list;
}
