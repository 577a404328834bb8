import { afterAll } from '@jest/globals';
import { killChildren } from './child-process.ts';
import { releasePorts } from './free-ports.ts';

afterAll(() => killChildren().then(releasePorts));
