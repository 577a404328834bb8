// Builds a git revision, unless that was done before. The last line is the path of its server.
import { serverMainOf } from '@kiwi/test-cluster';
import { buildOf } from '../bench/common/builds.ts';

const [revision] = process.argv.slice(2);
if (revision === undefined) throw new Error('Name the git revision to build.');
console.log(serverMainOf(buildOf(revision).checkout));
