import { followedRelease, referenceOf } from '@kiwi/redis-recording';
import type { Script, Subject } from '@kiwi/redis-recording';
import { decodeReply, itemsOf, ruleFor } from '../compare.ts';
import { runPipelined, withEmptyStart } from '../run-script.ts';
import type { Mismatch } from '../run-script.ts';

/** What a server answered to a script. */
export interface RecordedScript {
  /** The time at which the script began, in Unix ms. Replies about deadlines depend on it. */
  readonly beganMs: number;
  /** The reply to each command. A scan has one for each page. */
  readonly replies: readonly (string | readonly string[])[];
}

/** Runs a script on a server, and follows each scan to its end. */
export async function recordScript(script: Script, server: Subject): Promise<RecordedScript> {
  const beganMs = Date.now();
  const replies: (Promise<string> | string[])[] = [];
  for (const command of withEmptyStart(script)) {
    const rule = ruleFor(command, followedRelease);
    if (rule?.rule === 'scan') replies.push(await pagesOf(command, rule.cursorAt, server));
    else replies.push(server.raw(command));
  }
  return { beganMs, replies: await Promise.all(replies) };
}

async function pagesOf(
  command: readonly string[],
  cursorAt: number,
  server: Subject,
): Promise<string[]> {
  const pages: string[] = [];
  for (let args = command; ;) {
    const page = await server.raw(args);
    pages.push(page);
    const [cursor] = itemsOf(decodeReply(page));
    if (cursor?.type !== 'bulk' || cursor.value === '0') return pages;
    args = command.with(cursorAt, cursor.value);
  }
}

/** Runs a script on a subject. Returns the commands whose replies differ from the recorded ones. */
export function runAgainstRecording(
  script: Script,
  { replies }: RecordedScript,
  actual: Subject,
): Promise<Mismatch[]> {
  const commands = withEmptyStart(script);
  let next = 0;
  let pages: string[] = [];
  const recorded: Subject = {
    release: referenceOf(script).release,
    // Anything but the script's next command asks for the next page of a scan.
    raw: (args) => {
      if (args === commands[next]) pages = [replies[next++] ?? []].flat();
      return Promise.resolve(pages.shift() ?? '');
    },
  };
  return runPipelined(commands, recorded, actual);
}
