import { button, element } from './dom.ts';
import { handleSubmission } from './submission.ts';
import type { Submit } from './submission.ts';

interface FormField {
  readonly label: string;
  readonly value?: string;
  /** Choices instead of a text. */
  readonly options?: readonly string[];
  readonly isLong?: boolean;
}

export interface FormOptions {
  readonly title: string;
  readonly text?: string;
  readonly fields?: readonly FormField[];
  /** What the button does: `Save`. */
  readonly action: string;
  readonly isDangerous?: boolean;
  /** If it fails, the dialog stays open and says why. */
  readonly submit: Submit;
}

type Control = HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement;

/** Asks for values or a confirmation. Escape closes it, and the focus returns to where it was. */
export function openForm(options: FormOptions): void {
  const { title, text, fields = [], action, isDangerous = false, submit } = options;
  const controls = fields.map(controlOf);
  const send = element('button', { class: isDangerous ? 'danger' : 'primary' }, action);
  const form = element(
    'form',
    { method: 'dialog' },
    element('h2', {}, title),
    ...(text === undefined ? [] : [element('p', {}, text)]),
    ...controls.map((control, i) =>
      element('label', {}, element('span', {}, fields[i]?.label ?? ''), control),
    ),
    element(
      'footer',
      {},
      button('Cancel', () => dialog.close()),
      send,
    ),
  );
  const dialog = element('dialog', { 'aria-label': title }, form);
  const show = (): void => {
    if (!dialog.open) document.body.appendChild(dialog).showModal();
  };
  // A user who has closed the dialog without waiting must still learn of a failure.
  const onSettled = (isDone: boolean): void => (isDone ? dialog.close() : show());
  form.lastElementChild?.before(handleSubmission({ form, send, controls, submit, onSettled }));
  dialog.addEventListener('close', () => dialog.remove());
  show();
}

function controlOf({ value = '', options, isLong = false }: FormField): Control {
  if (options !== undefined) {
    return element('select', {}, ...options.map((option) => element('option', {}, option)));
  }
  const control = isLong
    ? element('textarea', { rows: '8', spellcheck: 'false' })
    : element('input', { autocomplete: 'off', spellcheck: 'false' });
  control.value = value;
  return control;
}
