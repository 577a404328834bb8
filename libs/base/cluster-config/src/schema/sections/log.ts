import { choice } from '../declaration.ts';

export const log = {
  level: choice({
    default: 'info',
    choices: ['debug', 'info', 'warn', 'error'],
    redisName: 'loglevel',
    redisChoices: { verbose: 'info', notice: 'info', warning: 'warn', nothing: 'error' },
    doc: 'The lowest level of records that the node writes.',
  }),
  format: choice({
    default: 'text',
    choices: ['text', 'json'],
    redisChoices: { legacy: 'text', logfmt: 'text' },
    doc: '"text" is for people. "json" writes one record per line for log collectors.',
  }),
};
