import { describe, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { silentLogger } from '@kiwi/kernel';
import { reportProtection } from './protected-mode.ts';

describe('reportProtection', () => {
  /** The level of the line at the start, if there is one. */
  function reported(flags: string[], protectedMode: boolean, isOpen = true): string | null {
    let level: string | null = null;
    const logger = {
      ...silentLogger,
      info: () => void (level = 'info'),
    };
    const context = { access: { defaultUser: { isOpen } }, settings: { protectedMode } };
    reportProtection(parseConfig({ env: {}, argv: flags }), context, logger);
    return level;
  }

  it('speaks up when other machines can reach a node without a password', () => {
    expect(reported(['--binding=0.0.0.0'], true)).toBe('info');
    expect(reported(['--binding=0.0.0.0', '--protected-mode=no'], false)).toBeNull();
    expect(reported(['--binding=0.0.0.0'], true, false)).toBeNull();
    expect(reported([], true)).toBeNull();
  });
});
