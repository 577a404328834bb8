import { commandsMax, requestBytesMax } from '../console-data.ts';
import type { Check } from '../edit-data.ts';
import { hasType, sendEdit } from '../edits/send-edit.ts';
import { openForm } from '../view/form-dialog.ts';
import { ConflictError } from '../view/submission.ts';
import { quoted } from '../view/value-text.ts';
import type { OpenKey, ValueView } from './open-key.ts';

/** Deletes a key after a confirmation, if what the page shows of it is unchanged. */
export function askToDelete(open: OpenKey, value: ValueView, onDeleted: () => void): void {
  const { database, key, type } = open;
  const deleteIf = async (checks: readonly Check[]): Promise<void> => {
    const edit = { checks: [hasType(key, type), ...checks], commands: [['DEL', key]] };
    await sendEdit(open, edit, async () => {
      // A busy key would fail every comparison.
      const override = { label: 'Delete anyway', submit: () => deleteIf([]) };
      return new ConflictError('The key has changed since you read it.', { override });
    });
    onDeleted();
  };
  const parts = [value.amount, type === 'stream' && 'all its consumer groups'].filter(Boolean);
  const content = parts.length === 0 ? '' : `, with ${parts.join(' and ')}`;
  openForm({
    title: 'Delete this key?',
    text: `This deletes the ${type} ${quoted(key)} in database ${database}${content}.`,
    action: 'Delete',
    isDangerous: true,
    submit: () => deleteIf(fitting(value.seen)),
  });
}

/** The first checks, as far as one request holds them. A character takes up to two bytes. */
function fitting(checks: readonly Check[]): readonly Check[] {
  let length = 0;
  return checks
    .slice(0, commandsMax - 1)
    .filter((check) => (length += JSON.stringify(check).length) < requestBytesMax / 4);
}
