import { syntaxError } from '../../table/command-error.ts';
import type { ExpiryUnit } from '../deadline-argument.ts';
import { isExpiryUnit } from '../extended-options.ts';
import { floats, integers } from './arithmetic.ts';

/** The options of INCREX. The numbers stay text, because BYFLOAT may follow the bounds. */
export interface IncrexOptions {
  increment?: string;
  isFloat?: boolean;
  lowerBound?: string;
  upperBound?: string;
  saturates?: boolean;
  expiry?: { readonly unit: ExpiryUnit; readonly text: string };
  persists?: boolean;
  /** ENX: the deadline is only for a key that has none. */
  keepsDeadline?: boolean;
}

/** No option may be repeated. */
export function increxOptions(args: readonly string[]): IncrexOptions {
  const options: IncrexOptions = {};
  let at = 2;
  const next = () => {
    if (at === args.length) throw syntaxError;
    return args[at++] as string;
  };
  const take = <Name extends keyof IncrexOptions>(name: Name, value: IncrexOptions[Name]) => {
    if (name in options) throw syntaxError;
    options[name] = value;
  };
  while (at < args.length) {
    const option = next().toUpperCase();
    if (option === 'BYINT' || option === 'BYFLOAT') {
      const text = next();
      take('increment', text);
      options.isFloat = option === 'BYFLOAT';
      // Redis reports a wrong increment before it reads on.
      (options.isFloat ? floats : integers).parse(text, 'Increment');
    } else if (option === 'LBOUND') take('lowerBound', next());
    else if (option === 'UBOUND') take('upperBound', next());
    else if (option === 'SATURATE') take('saturates', true);
    else if (option === 'PERSIST') take('persists', true);
    else if (option === 'ENX') take('keepsDeadline', true);
    else if (isExpiryUnit(option)) take('expiry', { unit: option, text: next() });
    else throw syntaxError;
    if (options.persists && (options.expiry ?? options.keepsDeadline)) throw syntaxError;
  }
  return options;
}
