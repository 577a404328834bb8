import type { LuaStatePointer } from '../../lua/lua-api.ts';
import type { LuaContext, LuaLibrary } from '../../runtime/lua-context.ts';
import { withBitsOfUnsigned } from '../c-integers.ts';
import { intArgument, numberArgument, textArgument } from '../library-arguments.ts';
import { PatternCache } from '../pattern/pattern-cache.ts';
import { PatternFunctions } from '../pattern/pattern-functions.ts';
import { escapesOf, TextBuilder } from '../text-builder.ts';
import {
  formatCharacter,
  formatFloat,
  formatInteger,
  formatString,
  formatUnsigned,
  unitsOfFloat,
} from './string-format.ts';
import type { Directive } from './string-format.ts';

/** Work for each directive, and for each `%%`. */
const unitsPerConversion = 70;
const unitsPerPercent = 4;

const directivePattern = /%([-+ #0]*)(\d*)(?:\.(\d*))?([\s\S]?)/y;

const literalEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\\n',
  '\r': '\\r',
  '\0': '\\000',
};
const quotedEscapes = escapesOf((character) => literalEscapes[character]);

/** Implements `string.format`. */
function format(context: LuaContext, state: LuaStatePointer): number {
  const { machine } = context;
  const template = textArgument(context, state, 1, 'format');
  const result = new TextBuilder(context, state);
  let argument = 1;
  let from = 0;
  for (let at = template.indexOf('%'); at !== -1; at = template.indexOf('%', from)) {
    result.add(template.slice(from, at));
    if (template[at + 1] === '%') {
      context.surcharge(unitsPerPercent);
      result.add('%');
      from = at + 2;
      continue;
    }
    directivePattern.lastIndex = at;
    const [all = '', flags = '', width = '', precision, conversion = ''] =
      directivePattern.exec(template) ?? [];
    from = at + all.length;
    if (flags.length > 5) machine.raise(state, 'invalid format (repeated flags)');
    if (width.length > 2 || (precision ?? '').length > 2) {
      machine.raise(state, 'invalid format (width or precision too long)');
    }
    context.charge(unitsPerConversion);
    if (++argument > machine.api.lua_gettop(state)) {
      machine.raise(state, `bad argument #${argument} to 'format' (no value)`);
    }
    const directive = {
      flags,
      width: Number(width),
      precision: precision === undefined ? null : Number(precision),
      conversion,
    };
    if (conversion !== 'q') result.add(formatOne(context, state, argument, directive));
    else {
      result.add('"');
      result.addEscaped(textArgument(context, state, argument, 'format'), quotedEscapes);
      result.add('"');
    }
  }
  result.add(template.slice(from));
  context.charge(result.length / 16);
  result.push();
  return 1;
}

function formatOne(
  context: LuaContext,
  state: LuaStatePointer,
  index: number,
  directive: Directive,
): string {
  const { conversion } = directive;
  if (conversion === 's') {
    return formatString(textArgument(context, state, index, 'format'), directive);
  }
  if (conversion === '' || !'cdiouxXeEfgG'.includes(conversion)) {
    context.machine.raise(state, `invalid option '%${conversion}' to 'format'`);
  }
  const value = numberArgument(context, state, index, 'format');
  if (conversion === 'c') {
    // C converts a number that does not fit into an `int` to one whose last byte is zero.
    const fits = context.isFirstRevision || Math.abs(value) < 2 ** 31;
    return formatCharacter(fits ? value : 0, directive);
  }
  if ('di'.includes(conversion)) return formatInteger(value, directive);
  if ('ouxX'.includes(conversion)) {
    return formatUnsigned(context.isFirstRevision ? value : withBitsOfUnsigned(value), directive);
  }
  context.surcharge(unitsOfFloat(value, directive.precision ?? 0));
  return formatFloat(value, directive, context.followsSixthRevision);
}

/**
 * Functions of `string` in place of Lua's own: pattern matching that costs work, and formats with
 * 64-bit integers.
 */
export class StringLibrary implements LuaLibrary {
  readonly name = 'string';
  readonly #context: LuaContext;
  readonly #patterns: PatternFunctions;
  readonly cache: PatternCache;
  /** Functions that scripts get as results only. */
  readonly hidden: readonly ((state: LuaStatePointer) => number)[];

  constructor(context: LuaContext) {
    this.#context = context;
    this.cache = new PatternCache(context);
    this.#patterns = new PatternFunctions(context, this.cache);
    this.hidden = [this.#patterns.nextMatch];
  }

  readonly functions = {
    find: (state: LuaStatePointer) => this.#patterns.search(state, 'find'),
    match: (state: LuaStatePointer) => this.#patterns.search(state, 'match'),
    gmatch: (state: LuaStatePointer) => this.#patterns.matches(state, 'gmatch'),
    gfind: (state: LuaStatePointer) => this.#patterns.matches(state, 'gfind'),
    gsub: (state: LuaStatePointer) => this.#patterns.substitute(state),
    format: (state: LuaStatePointer) => format(this.#context, state),
    rep: (state: LuaStatePointer) => this.#repeat(state),
  };

  #repeat(state: LuaStatePointer): number {
    const context = this.#context;
    const { machine } = context;
    const text = textArgument(context, state, 1, 'rep');
    const count = Math.max(0, Math.trunc(intArgument(context, state, 2, 'rep')));
    const length = text.length * count;
    context.charge(length / 64);
    if (length > context.heapBytesMax) machine.raise(state, 'not enough memory');
    // From a mebibyte on, the text of a buffer stays outside the heap, which may be nearly full.
    const long = length > 2 ** 20 ? Buffer.alloc(length, text, 'latin1') : null;
    machine.pushText(state, long?.toString('latin1') ?? text.repeat(text === '' ? 0 : count));
    return 1;
  }
}
