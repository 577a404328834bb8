import { expect, it } from '@jest/globals';
import { hook } from './hook.ts';

it('calls every listener in order, until it is removed', () => {
  const onMoved = hook<string, number>();
  const calls: string[] = [];
  const cancel = onMoved((name, to) => calls.push(`first ${name} ${to}`));
  onMoved((name, to) => calls.push(`second ${name} ${to}`));
  onMoved.emit('a', 1);
  cancel();
  onMoved.emit('b', 2);
  expect(calls).toEqual(['first a 1', 'second a 1', 'second b 2']);
});

it('applies the changes that a listener makes from the next event on', () => {
  const onChanged = hook();
  const calls: string[] = [];
  const cancel = onChanged(() => {
    cancel();
    onChanged(() => calls.push('added'));
  });
  onChanged(() => calls.push('second'));
  onChanged.emit();
  onChanged.emit();
  expect(calls).toEqual(['second', 'second', 'added']);
});
