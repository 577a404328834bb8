import { button, element, problemOf } from './dom.ts';

/** Receives the texts of a form's fields. */
export type Submit = (values: readonly string[]) => Promise<void>;

export interface ConflictDetails {
  /** The value that is stored now. */
  readonly current?: string;
  /** A second button, with which the user goes on in spite of the conflict. */
  readonly override?: { readonly label: string; readonly submit: Submit };
}

/** The data are no longer what the user saw. */
export class ConflictError extends Error {
  readonly details: ConflictDetails;

  constructor(message: string, details: ConflictDetails = {}) {
    super(`${message} Your change was not applied.`);
    this.details = details;
  }
}

/** A second attempt could apply the change twice, so the form offers none. */
export class UnknownOutcomeError extends Error {
  constructor(reason: string) {
    super(`The change may or may not have been applied. Reload the key to find out. ${reason}`);
  }
}

interface Submission {
  readonly form: HTMLFormElement;
  readonly send: HTMLButtonElement;
  readonly controls: readonly { readonly value: string }[];
  readonly submit: Submit;
  readonly onSettled: (isDone: boolean) => void;
}

/** Submits a form, and returns the element that explains a failure. The fields keep their texts. */
export function handleSubmission(submission: Submission): HTMLElement {
  const { form, send, controls, onSettled } = submission;
  const failure = element('div', { class: 'failure', tabindex: '-1' });
  const attempt = (submit: Submit): void => {
    send.disabled = true;
    failure.replaceChildren();
    submit(controls.map(({ value }) => value)).then(() => onSettled(true), explain);
  };
  const explain = (error: Error): void => {
    failure.append(problemOf(error));
    const { current, override }: ConflictDetails =
      error instanceof ConflictError ? error.details : {};
    if (current !== undefined) {
      const rows = String(Math.min(10, current.split('\n').length + 1));
      const area = element('textarea', { readonly: true, rows });
      area.value = current;
      failure.append(element('label', {}, element('span', {}, 'Stored now'), area));
    }
    if (override !== undefined) {
      failure.append(button(override.label, () => attempt(override.submit), 'danger'));
    }
    send.disabled = error instanceof UnknownOutcomeError;
    onSettled(false);
    if (!document.activeElement?.matches('input, textarea')) failure.focus();
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    attempt(submission.submit);
  });
  return failure;
}
