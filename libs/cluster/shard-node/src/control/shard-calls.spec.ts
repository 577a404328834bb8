import { loadSync } from '@grpc/proto-loader';
import type { MessageTypeDefinition, ServiceDefinition } from '@grpc/proto-loader';
import { expect, it } from '@jest/globals';
import { findProtoFolder } from '@kiwi/raft-transport';
import { checkedResponse, controlService, handleCall } from './shard-calls.ts';
import type { ShardCalls } from './shard-calls.ts';

/** The part of protobuf's `DescriptorProto` that decides about the JSON of a message. */
interface Descriptor {
  readonly name: string;
  readonly field: readonly { name: string; label: string; type: string; typeName: string }[];
}

const proto = loadSync('kiwi/shard/v1/control.proto', { includeDirs: [findProtoFolder()] });

function typeInProto(name: string): string {
  const own = proto[`kiwi.shard.v1.${name}`] as MessageTypeDefinition<object, object> | undefined;
  if (own === undefined) return name.replace('google.protobuf.', '');
  const fields = (own.type as Descriptor).field.map(({ name, label, type, typeName }) => {
    const element = type === 'TYPE_MESSAGE' ? typeInProto(typeName) : type.slice(5).toLowerCase();
    return `${label === 'LABEL_REPEATED' ? 'repeated ' : ''}${element} ${name};`;
  });
  return `{ ${fields.join(' ')} }`;
}

it('has the methods, fields and types of control.proto', () => {
  const service = proto['kiwi.shard.v1.Control'] as ServiceDefinition;
  const defined = Object.values(service).map(({ originalName, requestType, responseType }) => [
    originalName,
    ...[requestType, responseType].map(({ type }) => typeInProto((type as Descriptor).name)),
  ]);
  const implemented = Object.entries(controlService).map(([method, { request, response }]) => [
    method,
    request.type,
    response.type,
  ]);
  expect(implemented).toEqual(defined);
});

const machine = {
  ...{ id: 1, host: 'a', port: 7379, clientHost: 'a', clientPort: 7379 },
  ...{ zone: '', isLeaving: false, version: 0 },
};
const members = [{ id: 1, isVoter: true, health: 'up' }];
const shard = { term: 0, version: 0, leader: null, members, removed: [] };
const map = { clusterId: '', replicas: 3, machines: [machine], shards: [shard] };

function handled(method: string, request: unknown): unknown[] {
  const requests: unknown[] = [];
  const record = (received: unknown) => requests.push(received);
  handleCall(new Proxy({} as ShardCalls, { get: () => record }), method, request);
  return requests;
}

it('passes on the fields of a later release, in their order', () => {
  const later = JSON.stringify({ ...map, machines: [{ rack: 7, ...machine }] });
  expect(JSON.stringify(handled('gossip', JSON.parse(later))[0])).toBe(later);
});

it('accepts the description of an earlier release, which has no log features', () => {
  const earlier = { machine, map, isIdle: false, memberId: 1 };
  expect(checkedResponse('describe', earlier).logFeatures).toBeUndefined();
});

it.each([
  ['gossip', null, 'gossip: request must be an object'],
  ['gossip', { ...map, shards: undefined }, 'request.shards must be a list'],
  [
    'gossip',
    { ...map, machines: [machine, { ...machine, port: 70_000 }] },
    'request.machines[1].port must be a whole number from 0 to 65535',
  ],
  ['gossip', { ...map, shards: [{ ...shard, term: '2' }] }, 'shards[0].term must be a whole'],
  [
    'takeStep',
    { shard: 0, type: 'replace', member: 1, replaced: null, basis: members },
    'request.type must be one of add, promote, demote, remove',
  ],
  ['adoptUsers', { users: [] }, 'request.replaces must be true or false'],
  ['setParameters', ['CONFIG', 'SET', 'timeout', 5], 'request[3] must be a string'],
  ['constructor', null, 'this release has no call constructor'],
])('refuses a malformed call of %s, and says where (%#)', (method, request, reason) => {
  expect(() => handled(method, request)).toThrow(reason);
});

it('does not take a response without users for one that says they are unchanged', () => {
  expect(checkedResponse('readUsers', { index: 1, digest: 'd', users: null }).users).toBeNull();
  expect(() => checkedResponse('readUsers', { index: 1, digest: 'd' })).toThrow(
    'readUsers: response.users must be a list',
  );
});
