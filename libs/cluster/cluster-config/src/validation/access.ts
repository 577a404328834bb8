import type { ServerConfiguration } from '../configuration.ts';
import { splitWords } from '../redis/redis-conf.ts';
import type { MergedSettings } from './merged-settings.ts';

const [users, renamed] = ['server.users', 'server.renamed_commands'];

/** The line that Redis and Valkey write for a default user that nobody has changed. */
const openDefault = /^default on (sanitize-payload |nopass )+~\* (&\* )?(alldbs )?\+@all$/;

/**
 * Checks the form of users and renamed commands. The server checks their content, because it knows
 * the commands. No fault quotes an entry, which may hold a password.
 */
export function checkAccess(merged: MergedSettings): void {
  for (const [i, words] of linesOf(merged, users).entries()) {
    if (words.length === 0) merged.refuse(users, 'a name and its rules', `entry ${i + 1}`);
  }
  for (const [i, [name = '', ...others]] of linesOf(merged, renamed).entries()) {
    if (/^[\w.-]+$/.test(name) && others.length <= 1) continue;
    merged.refuse(renamed, 'a command, and at most one new name', `entry ${i + 1}`);
  }
  if (usersOf(merged).length > 0 && merged.string('server.acl_file') !== '') {
    const allowed = `none if ${merged.quote('server.acl_file')}; move them into that file`;
    merged.refuse(users, allowed, 'users');
  }
}

export function usersOf(merged: MergedSettings): ServerConfiguration['users'] {
  const lines = linesOf(merged, users);
  return lines.every((words) => openDefault.test(words.join(' '))) && lines.length < 2 ? [] : lines;
}

export function renamedCommandsOf(merged: MergedSettings): ServerConfiguration['renamedCommands'] {
  return linesOf(merged, renamed).map(([name = '', newName = '']) => [name, newName]);
}

/** An entry whose quotes do not balance has no words. */
function linesOf(merged: MergedSettings, path: string): readonly (readonly string[])[] {
  return merged.list(path).map((line) => splitWords(line, false) ?? []);
}
