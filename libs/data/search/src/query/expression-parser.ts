import { CommandError } from '@kiwi/commands';
import { fieldNamed } from '../definition/index-definition.ts';
import type { Field, TextField } from '../definition/index-definition.ts';
import { queryNestingMax } from '../limits.ts';
import { quoted } from '../text/quoted.ts';
import { isWordByte } from '../text/split-words.ts';
import { withAttributes } from './attributes.ts';
import type { QueryScanner } from './query-scanner.ts';
import type { QueryNode } from './query-tree.ts';
import { readBrackets, readComparison } from './range-clauses.ts';
import { readTags } from './tag-clause.ts';
import { isAtPlainWord, readText, TextScope } from './text-clauses.ts';

/** Null stands for a clause of stop words, which the clause around it leaves out. */
type Clause = QueryNode | null;

/** Punctuation that only separates words, as it does in documents. */
const separators = '!#&+,./<=>?^`\\\x7f';

/**
 * Parses the operators of a query. The dialects bind them differently:
 *
 * | Query        | Dialect 1      | Dialect 2      |
 * | ------------ | -------------- | -------------- |
 * | `a b|c d`    | `(a b)|(c d)`  | the same       |
 * | `a (b)|c`    | `a (b|c)`      | `(a b)|c`      |
 * | `-a b -c`    | `-(a b) (-c)`  | `(-a) b (-c)`  |
 * | `@f:a b|c`   | `@f:(a b|c)`   | `(@f:a b)|c`   |
 */
export class ExpressionParser {
  private readonly scanner: QueryScanner;
  private readonly isFirstDialect: boolean;
  /** The fields of INFIELDS. */
  private readonly allowed: ReadonlySet<Field> | null;
  private nesting = 0;

  constructor(scanner: QueryScanner) {
    const { definition, options } = scanner;
    this.scanner = scanner;
    this.isFirstDialect = options.dialect === 1;
    const allowed = (options.inFields ?? []).map((name) => {
      const field = fieldNamed(definition, name);
      if (field?.type === 'TEXT') return field;
      throw new CommandError(`ERR INFIELDS names ${quoted(name)}, which is not a TEXT field`);
    });
    this.allowed = allowed.length === 0 ? null : new Set(allowed);
  }

  /** Reads up to the end, or to the first thing that continues no clause. */
  parse(): QueryNode {
    if (this.peek() === '') return { kind: 'none' };
    const fields = this.scanner.definition.fields.filter((field) => field.type === 'TEXT');
    return this.expression(this.scopeOf(fields, false)) ?? { kind: 'none' };
  }

  private expression(scope: TextScope): Clause {
    const { scanner } = this;
    const start = scanner.at;
    if (!scope.isNamed && scanner.accept('*') && this.isAtEnd()) return { kind: 'all' };
    scanner.at = start;
    if (this.isFirstDialect) return this.sequence(() => this.union(() => this.operand(scope)));
    return this.union(() => this.sequence(() => this.operand(scope)));
  }

  private union(readOperand: () => Clause): Clause {
    const operands = [readOperand()];
    while (this.peek() === '|') {
      this.scanner.at++;
      operands.push(readOperand());
    }
    const children = operands.filter((operand) => operand !== null);
    return children.length < 2 ? (children[0] ?? null) : { kind: 'or', children };
  }

  private sequence(
    readOperand: () => Clause,
    continues = () => !this.isAtEnd() && this.peek() !== '|',
  ): Clause {
    const operands = [readOperand()];
    while (continues()) operands.push(readOperand());
    const children = operands.filter((operand) => operand !== null);
    if (children.length < 2) return children[0] ?? null;
    const { slop = null, inOrder = false } = this.scanner.options;
    return { kind: 'and', children, slop, inOrder };
  }

  private operand(scope: TextScope): Clause {
    const { scanner } = this;
    const next = this.peek();
    if (++this.nesting > queryNestingMax) {
      throw scanner.error(`a query may be nested up to ${queryNestingMax} deep`);
    }
    scanner.countClauses(1);
    let clause: Clause;
    if (this.isAtSign()) {
      scanner.at++;
      const child = this.signed(scope);
      clause = child === null ? null : { kind: next === '-' ? 'not' : 'optional', child };
    } else clause = withAttributes(scanner, this.primary(scope));
    this.nesting--;
    return clause;
  }

  /** Reads what a `-` or `~` applies to. In dialect 1, that reaches to the next of these. */
  private signed(scope: TextScope): Clause {
    if (!this.isFirstDialect) return this.operand(scope);
    return this.sequence(
      () => this.union(() => this.operand(scope)),
      () => !this.isAtEnd() && !this.isAtSign(),
    );
  }

  private primary(scope: TextScope): Clause {
    const { scanner } = this;
    const start = scanner.at;
    if (scanner.acceptHere('(')) {
      const clause = this.expression(scope);
      this.peek();
      scanner.expect(')');
      return clause;
    }
    const isMissing = scanner.match(/ismissing *\( *@/iy) !== null;
    if (isMissing || scanner.acceptHere('@')) {
      if (scope.isNamed && !this.isFirstDialect) {
        throw scanner.error('a clause of one field cannot name another', start);
      }
      return isMissing ? this.missing() : this.fieldClause();
    }
    if (!this.isFirstDialect || !isAtPlainWord(scanner)) return readText(scanner, scope);
    // In dialect 1, plain words in a row are one operand.
    return this.sequence(
      () => {
        scanner.countClauses(1);
        return readText(scanner, scope);
      },
      () => this.peek() !== '' && isAtPlainWord(scanner),
    );
  }

  private missing(): QueryNode {
    const { scanner } = this;
    const start = scanner.at - 1;
    const field = scanner.field();
    scanner.expect(')');
    if (field.indexesMissing) return { kind: 'missing', field: field.position };
    throw scanner.error(
      `ismissing needs the field ${quoted(field.name)} to have INDEXMISSING`,
      start,
    );
  }

  private fieldClause(): Clause {
    const { scanner } = this;
    const field = scanner.field();
    const comparison = readComparison(scanner, field);
    if (comparison !== null) return comparison;
    const fields = new Set([field]);
    while (scanner.accept('|')) {
      scanner.countClauses(1);
      scanner.accept('@');
      fields.add(scanner.field());
    }
    scanner.expect(':');
    const next = scanner.skipBlanks();
    if (next !== '{' && next !== '[') {
      const scope = this.scopeOf(
        [...fields].map((it) => scanner.typed(it, 'TEXT')),
        true,
      );
      return this.isFirstDialect ? this.union(() => this.operand(scope)) : this.operand(scope);
    }
    if (fields.size > 1) throw scanner.error('only words can be sought in several fields');
    const tagField = next === '{' ? scanner.typed(field, 'TAG') : null;
    scanner.at++;
    const node = tagField === null ? readBrackets(scanner, field) : readTags(scanner, tagField);
    return field.isIndexed ? node : { kind: 'none' };
  }

  private scopeOf(fields: readonly TextField[], isNamed: boolean): TextScope {
    return new TextScope(
      fields.filter((field) => this.allowed?.has(field) ?? true),
      isNamed,
    );
  }

  /** Skips what only separates words, and returns the next character. An arrow is `=`. */
  private peek(): string {
    const { scanner } = this;
    for (; ; scanner.at++) {
      const next = scanner.skipBlanks();
      if (next === '' || scanner.isAtWord || scanner.text.startsWith('=>', scanner.at)) return next;
      if (!(next === "'" ? this.isApostrophe() : separators.includes(next))) return next;
    }
  }

  /** Whether the `'` here opens no phrase. Otherwise `don't | can't` would have one. */
  private isApostrophe(): boolean {
    const { text, at } = this.scanner;
    const followsWord = isWordByte(text.charCodeAt(at - 1));
    return this.isFirstDialect || followsWord || this.scanner.closingQuote(at) < 0;
  }

  private isAtEnd(): boolean {
    const next = this.peek();
    return next === '' || next === ')' || next === '=';
  }

  /** Whether `-` or `~` comes next. Before a digit, `-` is a part of the number. */
  private isAtSign(): boolean {
    const next = this.peek();
    return (
      next === '~' || (next === '-' && !/\d/.test(this.scanner.text.charAt(this.scanner.at + 1)))
    );
  }
}
