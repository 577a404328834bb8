import { expect, it } from '@jest/globals';
import { localNode, namedNode } from './named-node.ts';
import type { NamedNode, NodeOptions } from './named-node.ts';

const configured = { KIWI_CONFIG: 'env.toml', KIWI_PORT: '7000' };
const env = { ...configured, KIWI_URL: 'url:1' };

it.each<[string, NodeOptions, Record<string, string>, NamedNode]>([
  ['--address', { address: 'a:1' }, env, { address: 'a:1' }],
  ['--config', { config: 'b.toml' }, env, { file: 'b.toml' }],
  ['KIWI_URL', {}, env, { address: 'url:1' }],
  ['KIWI_CONFIG', {}, configured, { file: 'env.toml' }],
  ['the variables of a node', {}, { KIWI_PORT: '7000' }, { file: null }],
  ['nothing', {}, { HOME: '/root' }, { address: localNode }],
])('a node is named by %s', (_name, options, variables, named) => {
  expect(namedNode(options, variables)).toEqual(named);
});
