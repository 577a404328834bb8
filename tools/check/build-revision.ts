// Builds a git revision, unless that was done before. The last line is the path of its server.
import { serverMainOf } from '@kiwi/test-cluster';
import { buildOf } from '../bench/common/builds.ts';

console.log(serverMainOf(buildOf(process.argv[2]).checkout));
