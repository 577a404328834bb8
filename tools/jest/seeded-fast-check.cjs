// Specs import this in place of fast-check, so that a commit tries the same cases in every run.
const fc = require('unseeded-fast-check');

fc.configureGlobal({ seed: Number(process.env.TEST_SEED ?? 1) });

module.exports = fc;
