import { settingFlags } from '@kiwi/cluster-config';

/** The flags of `kiwi serve`, one for each setting. */
export const serveFlags: readonly string[] = [
  '--config',
  ...settingFlags.map((name) => `--${name}`),
  '--help',
];
