import { freePorts } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';

/** The first of `span` free ports in a row. */
export async function freePort(span = 1) {
  return at(await freePorts(1, span), 0);
}
