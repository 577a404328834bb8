export { AgedTarget } from './aged-target.ts';
export { MockStore } from './mock-store.ts';
export { TestNode, timeOfIndex } from './test-node.ts';
