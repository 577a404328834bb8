import { choice } from '../declaration.ts';

export const log = {
  level: choice({
    default: 'info',
    choices: ['debug', 'info', 'warn', 'error'],
    redisName: 'loglevel',
    redisChoices: { verbose: 'info', notice: 'info', warning: 'warn', nothing: 'error' },
    doc: 'The minimum severity of the events that the node logs.',
  }),
  format: choice({
    default: 'text',
    choices: ['text', 'json'],
    redisChoices: { legacy: 'text', logfmt: 'text' },
    doc: '"text" is human-readable. "json" writes one object per line, for log collectors.',
  }),
};
