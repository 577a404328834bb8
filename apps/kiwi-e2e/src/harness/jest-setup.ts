import { afterAll } from '@jest/globals';
import { killChildren, releasePorts } from '@kiwi/test-cluster';

afterAll(() => killChildren().then(releasePorts));
