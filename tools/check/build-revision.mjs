// Builds a git revision, unless that was done before. The last line is the path of its server.
import { buildOf } from '../bench/common/builds.mjs';
import { serverMainOf } from '../cluster/kiwi-node.mjs';

console.log(serverMainOf(buildOf(process.argv[2]).checkout));
