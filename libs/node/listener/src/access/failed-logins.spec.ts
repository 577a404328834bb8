import { describe, expect, it } from '@jest/globals';
import { FailedLogins } from './failed-logins.ts';

describe('FailedLogins', () => {
  it('record one line a second for each host, with the number of attempts', () => {
    const records: unknown[] = [];
    let now = 0;
    const audit = { record: (...record: unknown[]) => void records.push(record) };
    const logins = new FailedLogins(audit, () => now);
    for (let port = 1; port <= 500; port++) logins.record(`10.0.0.1:${port}`, 'default');
    logins.record('10.0.0.2:1', null);
    now = 1_000;
    logins.record('10.0.0.1:501', 'default');
    expect(records).toEqual([
      ['auth_failed', { client: '10.0.0.1:1', user: 'default', attempts: 1 }],
      ['auth_failed', { client: '10.0.0.2:1', user: '(unknown)', attempts: 1 }],
      ['auth_failed', { client: '10.0.0.1:501', user: 'default', attempts: 500 }],
    ]);
  });

  it('have a limit for hosts', () => {
    let now = 0;
    let lines = 0;
    const logins = new FailedLogins({ record: () => void lines++ }, () => now);
    for (let host = 0; host < 5_000; host++) logins.record(`host-${host}:1`, null);
    expect(lines).toBe(1_000);
    now = 1_000;
    logins.record('another:1', null);
    expect(lines).toBe(1_001);
  });
});
