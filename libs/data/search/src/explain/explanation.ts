import type { Steps } from '@kiwi/keyspace';
import type { IndexDefinition } from '../definition/index-definition.ts';
import { Budget } from '../queries/budget.ts';
import type { Host } from '../queries/query.ts';
import { childrenOf } from '../query/query-tree.ts';
import type { ExpansionNode, QueryNode, WordNode } from '../query/query-tree.ts';
import { bytesOfCell } from '../rows/value.ts';
import { parseSearch } from '../search/search-request.ts';
import { knnText, nameAt, patternText, termOf, typeNames } from './labels.ts';

type Item = QueryNode | string;

interface Block {
  readonly title: string;
  readonly items: readonly Item[];
  readonly attributes?: string | undefined;
}

/** The lines of FT.EXPLAIN for the arguments of FT.SEARCH. The last is empty. */
export function* explanationOf(
  definition: IndexDefinition,
  args: readonly string[],
  host: Host,
): Steps<string[]> {
  const { root, knn } = parseSearch(definition, args).selection.query;
  const budget = new Budget(host);
  const lines: string[] = [];
  function* add(item: Item | Block, indent: string): Steps {
    if (typeof item === 'string') {
      const line = indent + item;
      lines.push(line);
      budget.hold(bytesOfCell(line));
      if (budget.isDueAfter(definition.fields.length + (line.length >>> 4))) yield;
    } else if ('kind' in item) yield* add(described(item, definition), indent);
    else {
      yield* add(`${item.title} {`, indent);
      for (const inner of item.items) yield* add(inner, `${indent}  `);
      yield* add(item.attributes === undefined ? '}' : `} => {${item.attributes}}`, indent);
    }
  }
  yield* add(
    knn === null ? root : { title: 'VECTOR', items: [root], attributes: knnText(knn, definition) },
    '',
  );
  return [...lines, ''];
}

function described(node: QueryNode, definition: IndexDefinition): Block | string {
  const title = typeNames[node.kind];
  const items = childrenOf(node);
  switch (node.kind) {
    case 'all':
    case 'none':
      return `<${title}>`;
    case 'and': {
      const { slop, inOrder } = node;
      if (slop === 0 && inOrder) return { title: 'EXACT', items };
      if (slop === null && !inOrder) return { title, items };
      return { title, items, attributes: `$slop: ${slop ?? -1}; $inorder: ${inOrder};` };
    }
    case 'weighted':
      return { title, items, attributes: `$weight: ${node.weight};` };
    case 'word':
    case 'expansion':
      return describedText(node, definition);
    case 'tag':
      return {
        title: `TAG:@${nameAt(definition, node.field)}`,
        items: [...node.tags.map((tag) => tag || '""'), ...node.patterns.map(patternText)],
      };
    default:
      return items.length > 0 ? { title, items } : `${title} {${termOf(node, definition)}}`;
  }
}

function describedText(
  node: WordNode | ExpansionNode,
  definition: IndexDefinition,
): Block | string {
  const texts = definition.fields.filter((field) => field.type === 'TEXT' && field.isIndexed);
  const scope =
    node.fields.length === texts.length
      ? ''
      : `@${node.fields.map((at) => nameAt(definition, at)).join('|')}:`;
  const term = `${scope}${termOf(node, definition)}`;
  const others = node.kind === 'word' && node.stem !== null ? [`+${node.stem}`] : [];
  if (node.kind === 'word') others.push(...(node.synonyms ?? []));
  if (others.length === 0) return term;
  return {
    title: `${scope}UNION`,
    items: [term, ...others.map((other) => `${scope}${other}(expanded)`)],
  };
}
