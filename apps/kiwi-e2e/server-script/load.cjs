// Runs `server.cjs` with the compiled code that V8 stored in an earlier run.
const { existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { cachedDataVersionTag } = require('node:v8');
const { Script, constants } = require('node:vm');

const filename = join(__dirname, 'server.cjs');
// V8 rejects code that it compiled with other flags, and shards have their own.
const storedCode = `${filename}.${cachedDataVersionTag()}.code`;
const script = new Script(readFileSync(filename, 'utf8'), {
  filename,
  cachedData: existsSync(storedCode) ? readFileSync(storedCode) : undefined,
  importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
});
const server = { exports: {} };
script.runInThisContext()(server.exports, require, server, filename, __dirname);
exports.runCli = (argv) => server.exports.runCli(argv);

if (!existsSync(storedCode)) {
  // At the end, the code also contains the functions that were compiled when first called.
  process.once('exit', () => {
    const unfinished = `${storedCode}.${process.pid}`;
    writeFileSync(unfinished, script.createCachedData());
    renameSync(unfinished, storedCode);
  });
}
