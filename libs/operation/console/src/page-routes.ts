import { readFile } from 'node:fs/promises';
import type { AdminRoute } from '@kiwi/admin-api';
import { listPageFiles } from './page-files.ts';

/** Browsers load and run nothing but files of this node, and no other site can show the page. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
].join('; ');

export const pageHeaders: Readonly<Record<string, string>> = {
  'content-security-policy': policy,
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

let routes: readonly AdminRoute[] | undefined;

/** The page for browsers at `/`, and its files below `/console/`. */
export function pageRoutes(): readonly AdminRoute[] {
  return (routes ??= listPageFiles().map(({ name, type, path }) => ({
    method: 'GET',
    path: name === 'index.html' ? '/' : `/console/${name}`,
    purpose: 'read',
    handle: async () => ({
      headers: { ...pageHeaders, 'content-type': type },
      body: await readFile(path),
    }),
  })));
}
