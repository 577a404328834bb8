import type { Command } from '../commands.ts';
import type { Edit } from '../edit-data.ts';
import { hasType, sendEdit } from '../edits/send-edit.ts';
import { byteStringOf } from '../view/byte-text.ts';
import { openForm } from '../view/form-dialog.ts';
import { bloomType } from './bloom-view.ts';
import { jsonType } from './text-view.ts';

type Creation = (key: string, value: string, field: string) => Edit;

const ifAbsent = (name: string, key: string, ...args: Command): Edit => ({
  checks: [hasType(key, 'none')],
  commands: [[name, key, ...args]],
});

const creations: Readonly<Record<string, Creation>> = {
  string: (key, value) => ({ checks: [], commands: [['SET', key, value, 'NX']], declined: null }),
  hash: (key, value, field) => ifAbsent('HSET', key, field, value),
  list: (key, value) => ifAbsent('RPUSH', key, value),
  set: (key, value) => ifAbsent('SADD', key, value),
  zset: (key, value, score) => ifAbsent('ZADD', key, score.trim(), value),
  stream: (key, value, field) => ifAbsent('XADD', key, '*', field, value),
  [jsonType]: (key, value) => ifAbsent('JSON.SET', key, '$', value),
  [bloomType]: (key, value) => ifAbsent('BF.ADD', key, value),
};

export const keyTypes = Object.keys(creations);

/** Creates a key with its first element, unless the name is taken. */
export function askForNewKey(database: number, onCreated: (key: string) => void): void {
  openForm({
    title: 'New key',
    fields: [
      { label: 'Name' },
      { label: 'Type', options: keyTypes },
      { label: 'Field, or score of a sorted set' },
      { label: 'Value', isLong: true },
    ],
    action: 'Create',
    submit: async (texts) => {
      const [key = '', type = '', field = '', value = ''] = texts.map(byteStringOf);
      const edit = (creations[type] as Creation)(key, value, field);
      await sendEdit({ database, key, type: 'none' }, edit);
      onCreated(key);
    },
  });
}
