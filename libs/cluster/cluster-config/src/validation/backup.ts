import type { MergedSettings } from './merged-settings.ts';

/** A password in a URL would show in `--print-config` and in logs, and no store takes it there. */
export function checkBackup(merged: MergedSettings): void {
  const urls = [
    ['backup.endpoint', /@/],
    ['backup.target', /^[a-z0-9]+:\/\/[^/]*@/i],
  ] as const;
  for (const [path, credentials] of urls) {
    if (!credentials.test(merged.string(path))) continue;
    const allowed = 'a URL without them; the keys are backup.access_key and backup.secret_key';
    merged.refuse(path, allowed, 'a URL with a name or password');
  }
}
