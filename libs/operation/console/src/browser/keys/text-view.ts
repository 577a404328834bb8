import { run } from '../commands.ts';
import type { Command } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import type { Edit } from '../edit-data.ts';
import { sendEdit } from '../edits/send-edit.ts';
import { element } from '../view/dom.ts';
import { bytes } from '../view/format.ts';
import { ConflictError, handleSubmission } from '../view/submission.ts';
import type { Submit } from '../view/submission.ts';
import { editableOf, editedValue, shownValue } from '../view/value-text.ts';
import type { OpenKey, ValueView } from './open-key.ts';

export const jsonType = 'ReJSON-RL';

/** Longer values are shown in part. */
const bytesMax = 256 * 1024;
/** A document with more memory is not read, because it cannot be read in part. */
const documentBytesMax = 2 * 1024 * 1024;
const jsonLayout = ['INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' '];

interface TextType {
  readonly read: Command;
  readonly mayWrite: boolean;
  readonly replace: (seen: string, value: string) => Edit;
}

/** The value of a string. */
export function textView(open: OpenKey): Promise<ValueView> {
  const { key, may } = open;
  return view(open, {
    read: ['GETRANGE', key, '0', String(bytesMax)],
    mayWrite: may('set'),
    replace: (seen, value) => ({
      checks: [],
      commands: [['SET', key, value, 'IFEQ', seen, 'KEEPTTL']],
      declined: null,
    }),
  });
}

/**
 * A JSON document. It stays text, and the server indents it: the browser would round its numbers.
 * @param size the reply of MEMORY USAGE
 */
export async function jsonView(open: OpenKey, size: CommandReply | undefined): Promise<ValueView> {
  if (typeof size === 'number' && size > documentBytesMax) {
    const text =
      'This document is too large for this page. JSON.GET with a path reads a part of it.';
    return { root: element('p', { class: 'empty' }, text), seen: [] };
  }
  const { key, may } = open;
  const read = ['JSON.GET', key, ...jsonLayout];
  return view(open, {
    read,
    mayWrite: may('json.set'),
    replace: (seen, value) => ({
      checks: [{ command: read, reply: seen }],
      commands: [['JSON.SET', key, '$', value, 'XX']],
      declined: null,
    }),
  });
}

async function view(open: OpenKey, type: TextType): Promise<ValueView> {
  const read = async () => String((await run(open.database, ...type.read)) ?? '');
  const value = await read();
  const seen = [{ command: type.read, reply: value }];
  const area = element('textarea', { 'aria-label': 'Value', spellcheck: 'false' });
  area.value = shownValue(value.slice(0, bytesMax));
  area.rows = Math.min(24, Math.max(4, area.value.split('\n').length + 1));
  const obstacle = obstacleOf(value);
  area.readOnly = obstacle !== null || !type.mayWrite;
  if (area.readOnly) {
    return {
      root: element('div', {}, area, element('p', { class: 'empty' }, obstacle ?? '')),
      seen,
    };
  }

  const saveOver =
    (expected: string): Submit =>
    ([text = '']) => {
      // The reload after a success would drop what the user types meanwhile.
      area.readOnly = true;
      return sendEdit(open, type.replace(expected, editedValue(value, text)), async () => {
        const now = await read();
        const override = { label: 'Overwrite', submit: saveOver(now) };
        return new ConflictError('The value has changed since you read it.', {
          current: shownValue(now, bytesMax),
          ...(obstacleOf(now) === null && { override }),
        });
      });
    };
  const onSettled = (isDone: boolean): void => {
    area.readOnly = isDone;
    if (isDone) open.reload('Saved.');
  };
  const send = element('button', { class: 'primary' }, 'Save');
  const form = element('form', {}, area, send);
  form.append(
    handleSubmission({ form, send, controls: [area], submit: saveOver(value), onSettled }),
  );
  return { root: form, seen };
}

function obstacleOf(value: string): string | null {
  if (value.length > bytesMax) return `These are the first ${bytes(bytesMax)}.`;
  return editableOf(value) === null ? 'This value is not text, so it cannot be edited here.' : null;
}
