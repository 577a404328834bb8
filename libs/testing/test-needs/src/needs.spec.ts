import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { needs, needsThat } from './needs.ts';

const define = { skip: 'skipped' };
const environment = { ...process.env };
let folder: string;
const missing = () => readFileSync(join(folder, 'missing'), 'utf8');

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kiwi-needs-'));
  writeFileSync(join(folder, 'curl'), '', { mode: 0o755 });
  writeFileSync(join(folder, 'openssl'), '', { mode: 0o644 });
  writeFileSync(join(folder, 'missing'), '');
  Object.assign(process.env, { PATH: folder, TEST_MISSING_FILE: join(folder, 'missing') });
});

afterEach(() => {
  process.env = { ...environment };
  rmSync(folder, { recursive: true });
});

it('runs the tests whose needs are met', () => {
  expect(needs(define, 'curl')).toBe(define);
  expect(needsThat(define, true, 'a disk')).toBe(define);
  expect(missing()).toBe('');
});

it('skips the others, and notes what is missing', () => {
  expect(needs(define, 'curl', 'openssl', 'grpcurl')).toBe('skipped');
  expect(needsThat(define, false, 'a disk')).toBe('skipped');
  expect(missing()).toBe('openssl\ngrpcurl\na disk\n');
});
