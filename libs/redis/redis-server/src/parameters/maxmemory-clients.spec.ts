import { compareWithRedis8 } from '../testing/compared-scripts.ts';

const values = ['10mb', '1', '5%', '100%', '101%', '0%', '05%', '-1', '-1%', '1.5%', '%', 'x', '0'];

compareWithRedis8('maxmemory-clients', {
  'takes bytes or a percentage': values
    .map((value) => `a: CONFIG SET maxmemory-clients ${value}\na: CONFIG GET maxmemory-clients`)
    .join('\n'),
});
