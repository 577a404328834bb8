import { describe, expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';

const members = '1:127.0.0.1:7379,2:127.0.0.1:7380';
const founder = [`--cluster-members=${members}`, '--node-id=2'];
const inFile = '[cluster]\nmembers = ["1:127.0.0.1:7379"]\nnode_id = 1\n';

function isMember(argv: readonly string[], text?: string, env = {}): boolean {
  const file = text === undefined ? {} : { file: { name: 'kiwi.conf', text } };
  return parseConfig({ ...file, env, argv }).cluster.enabled;
}

describe('A node that names other nodes', () => {
  it('is a member without a further setting', () => {
    expect(isMember(founder)).toBe(true);
    expect(isMember([], inFile)).toBe(true);
    expect(isMember(['--node-id=1'], undefined, { KIWI_CLUSTER_MEMBERS: members })).toBe(true);
    expect(isMember(['--node-id=4', '--cluster-join=127.0.0.1:7380'])).toBe(true);
    expect(isMember(['--node-id=4', '--cluster-join=', '--standby'])).toBe(true);
  });

  it('is a member whatever default its image has', () => {
    expect(isMember(founder, undefined, { KIWI_DEFAULT_CLUSTER_ENABLED: 'false' })).toBe(true);
  });

  it('does not start without its id', () => {
    expect(() => isMember([`--cluster-members=${members}`])).toThrow('cluster.node_id');
  });

  it('is standalone if that is said beside the list, or by a stronger source', () => {
    expect(isMember([], `${inFile}enabled = false\n`)).toBe(false);
    expect(isMember(['--cluster-enabled=false'], inFile)).toBe(false);
    expect(isMember([...founder, '--cluster-enabled=false'], 'cluster-enabled no\n')).toBe(false);
  });

  it.each<[string, readonly string[], string]>([
    ['a weaker source', founder, '[cluster]\nenabled = false\n'],
    ['a redis.conf', [], 'cluster-enabled no\nnode-id 1\ncluster-members 1:127.0.0.1:7379\n'],
  ])('does not start if only %s turns the cluster off', (_, argv, text) => {
    expect(() => isMember(argv, text)).toThrow(/cluster\.enabled.+because cluster\.members is set/);
  });
});

it('makes a node that names no other one standalone', () => {
  expect(isMember(['--node-id=2'], '[cluster]\nmembers = []\n')).toBe(false);
  expect(isMember([], 'cluster-enabled no\n')).toBe(false);
});
