import { expect, it } from '@jest/globals';
import { replyFormFor, requestForm, seal, unseal } from './member-messages.ts';

const request = {
  type: 'return',
  nodeId: 'a',
  address: 'h:1',
  clusterId: 'c',
  nonce: 'n',
} as const;
const sealed = seal(requestForm, request, 'secret');

it('proves every field of a request', () => {
  expect(unseal(requestForm, sealed, 'secret')).toEqual(request);
  expect(unseal(requestForm, sealed, 'another')).toBeNull();
  for (const name of Object.keys(request)) {
    expect(unseal(requestForm, { ...sealed, [name]: 3 }, 'secret')).toBeNull();
  }
});

it('accepts a reply only for its own request', () => {
  const reply = seal(replyFormFor(sealed), { type: 'removed', reason: 'gone' }, 'secret');
  const other = seal(requestForm, { ...request, nonce: 'm' }, 'secret');
  expect(unseal(replyFormFor(sealed), reply, 'secret')?.type).toBe('removed');
  expect(unseal(replyFormFor(other), reply, 'secret')).toBeNull();
});
