import { isUtf8 } from 'node:buffer';
import { NameMap } from '../map/name-map.ts';
import { int64Min, uint64Max } from '../number/int64.ts';
import { unshared } from '../string/byte-strings.ts';
import { bytesOf, isJsonContainer, ItemsBuilder } from './item-tree.ts';
import { jsonBytesMax, jsonDepthMax, JsonError, jsonTooLarge } from './json-limits.ts';
import { JsonArray, JsonObject } from './json-node.ts';
import type { JsonNode } from './json-node.ts';
import { jsonFloat } from './json-number.ts';
import type { JsonNumber } from './json-number.ts';
import { escapeByte, escapedBytes } from './json-string.ts';
import { TextBuilder } from './text-builder.ts';

const quote = 0x22;
const backslash = 0x5c;
const minus = 0x2d;
const zero = 0x30;
const nine = 0x39;
/** No integer of 64 bits has more characters. */
const integerLengthMax = 20;
/** Up to this many names and values, a search for a repeated name is faster than a map. */
const searchedNodesMax = 32;

/**
 * Reads JSON (RFC 8259) from UTF-8 bytes. A repeated name keeps its first place and gets the last
 * value. An integer beyond 64 bits becomes a float. Throws a `JsonError` with Redis's text.
 *
 * @param bytesMax the greatest memory estimate that the result may have
 */
export function parseJson(text: string, bytesMax = jsonBytesMax): JsonNode {
  return new JsonParser(text, bytesMax).parse();
}

class JsonParser {
  private readonly text: string;
  private at = 0;
  private bytesLeft: number;
  /** The bits of all bytes in strings. Only a text with the highest bit can be invalid UTF-8. */
  private bits = 0;

  constructor(text: string, bytesMax: number) {
    this.text = text;
    this.bytesLeft = bytesMax;
  }

  parse(): JsonNode {
    const node = this.value(0);
    if (this.peek() !== '') throw this.error('trailing characters');
    if (this.bits >= 0x80 && !isUtf8(Buffer.from(this.text, 'latin1'))) {
      throw new JsonError("Couldn't parse as UTF-8 string");
    }
    return node;
  }

  private value(depth: number): JsonNode {
    const node = this.uncountedValue(depth);
    this.count(isJsonContainer(node) ? node.bytes - node.itemBytes : bytesOf(node));
    return node;
  }

  private uncountedValue(depth: number): JsonNode {
    const first = this.peek();
    switch (first) {
      case '"':
        return this.string();
      case '[':
      case '{':
        if (depth === jsonDepthMax) throw this.error('recursion limit exceeded');
        this.at++;
        return first === '[' ? this.array(depth + 1) : this.object(depth + 1);
      case 't':
        return this.word('true', true);
      case 'f':
        return this.word('false', false);
      case 'n':
        return this.word('null', null);
      case '':
        throw this.error('EOF while parsing a value');
      default:
        if (first !== '-' && !this.isAtDigit) throw this.error('expected value');
        return this.number();
    }
  }

  private array(depth: number): JsonArray {
    const elements = new ItemsBuilder();
    while (this.hasMore(']', 'a list', elements.length)) elements.add(this.value(depth));
    return new JsonArray(elements.items());
  }

  private object(depth: number): JsonObject {
    const nodes: JsonNode[] = [];
    let places: NameMap<number> | null = null;
    while (this.hasMore('}', 'an object', nodes.length)) {
      const name = this.name();
      if (places === null && nodes.length > searchedNodesMax) {
        places = new NameMap();
        for (let i = 0; i < nodes.length; i += 2) places.set(nodes[i] as string, i);
      }
      let place = places === null ? 0 : (places.get(name) ?? nodes.length);
      while (place < nodes.length && nodes[place] !== name) place += 2;
      places?.set(name, place);
      nodes[place] = name;
      nodes[place + 1] = this.value(depth);
    }
    return JsonObject.of(nodes);
  }

  /** Skips the comma before the next entry, or the closing bracket. */
  private hasMore(closing: string, what: string, entries: number): boolean {
    const next = this.peek();
    if (next === '') throw this.error(`EOF while parsing ${what}`);
    if (next === closing) {
      this.at++;
      return false;
    }
    if (entries === 0) return true;
    if (next !== ',') throw this.error(`expected \`,\` or \`${closing}\``);
    this.at++;
    if (this.peek() === closing) throw this.error('trailing comma');
    if (this.peek() === '') throw this.error('EOF while parsing a value');
    return true;
  }

  private name(): string {
    if (this.peek() !== '"') throw this.error('key must be a string');
    const name = this.string();
    this.count(bytesOf(name));
    if (this.peek() === '') throw this.error('EOF while parsing an object');
    if (this.peek() !== ':') throw this.error('expected `:`');
    this.at++;
    return name;
  }

  private string(): string {
    const { text } = this;
    let rewritten: TextBuilder | null = null;
    let from = ++this.at;
    for (let byte = text.charCodeAt(from); byte !== quote; byte = text.charCodeAt(this.at)) {
      if (byte === backslash) {
        rewritten ??= new TextBuilder();
        rewritten.add(text.slice(from, this.at));
        rewritten.add(this.escape());
        from = this.at;
      } else if (byte >= 0x20) {
        this.bits |= byte;
        this.at++;
      } else if (this.at >= text.length) throw this.error('EOF while parsing a string');
      else throw this.error('control character (\\u0000-\\u001F) found while parsing a string');
    }
    const rest = text.slice(from, this.at++);
    rewritten?.add(rest);
    return unshared(rewritten?.text() ?? rest);
  }

  /** Reads an escape, and returns the form that its character has in a document. */
  private escape(): string {
    const letter = this.text.charAt(++this.at);
    if (letter === '') throw this.error('EOF while parsing a string');
    const byte = escapedBytes.get(letter);
    if (byte === undefined && letter !== 'u') throw this.error('invalid escape');
    this.at++;
    const code = byte ?? this.codePoint();
    if (code < 0x80) return escapeByte(code);
    return Buffer.from(String.fromCodePoint(code)).toString('latin1');
  }

  private codePoint(): number {
    const lone = 'lone leading surrogate in hex escape';
    const high = this.codeUnit();
    if (high < 0xd800 || high > 0xdfff) return high;
    if (high >= 0xdc00) throw this.error(lone, this.at - 1);
    if (!this.text.startsWith('\\u', this.at)) throw this.error('unexpected end of hex escape');
    this.at += 2;
    const low = this.codeUnit();
    if (low < 0xdc00 || low > 0xdfff) throw this.error(lone, this.at - 1);
    return 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00);
  }

  private codeUnit(): number {
    const digits = this.text.slice(this.at, (this.at += 4));
    if (digits.length < 4) throw this.error('EOF while parsing a string');
    if (!/^[\da-f]{4}$/i.test(digits)) throw this.error('invalid escape', this.at - 1);
    return parseInt(digits, 16);
  }

  private number(): JsonNumber {
    const { text, at: start } = this;
    if (text.charCodeAt(start) === minus) this.at++;
    if (text.charCodeAt(this.at) !== zero) this.digits();
    else {
      this.at++;
      if (this.isAtDigit) throw this.error('invalid number');
    }
    const integerEnd = this.at;
    if (this.skips('.')) this.digits();
    if (this.skips('e') || this.skips('E')) {
      if (!this.skips('+')) this.skips('-');
      this.digits();
    }
    const literal = text.slice(start, this.at);
    const value = Number(literal);
    if (!Number.isFinite(value)) throw this.error('number out of range', this.at - 1);
    const isInteger = this.at === integerEnd && literal.length <= integerLengthMax;
    if (!isInteger || literal === '-0') return jsonFloat(value);
    if (Number.isSafeInteger(value)) return value;
    const exact = BigInt(literal);
    return exact >= int64Min && exact <= uint64Max ? exact : value;
  }

  private digits(): void {
    if (this.at >= this.text.length) throw this.error('EOF while parsing a value');
    if (!this.isAtDigit) throw this.error('invalid number');
    while (this.isAtDigit) this.at++;
  }

  private word<Value>(word: string, value: Value): Value {
    for (const letter of word) {
      if (this.at >= this.text.length) throw this.error('EOF while parsing a value');
      if (!this.skips(letter)) throw this.error('expected ident');
    }
    return value;
  }

  private get isAtDigit(): boolean {
    const byte = this.at < this.text.length ? this.text.charCodeAt(this.at) : 0;
    return byte >= zero && byte <= nine;
  }

  private skips(character: string): boolean {
    if (this.at >= this.text.length || this.text[this.at] !== character) return false;
    this.at++;
    return true;
  }

  /** Skips white space and returns the next character, which is empty at the end. */
  private peek(): string {
    for (; this.at < this.text.length; this.at++) {
      const next = this.text.charAt(this.at);
      if (next !== ' ' && next !== '\n' && next !== '\r' && next !== '\t') return next;
    }
    return '';
  }

  private count(bytes: number): void {
    this.bytesLeft -= bytes;
    if (this.bytesLeft < 0) throw jsonTooLarge();
  }

  private error(problem: string, at = this.at): JsonError {
    const end = Math.min(at + 1, this.text.length);
    let line = 1;
    let lineStart = 0;
    for (let i = 0; i < end; i++) {
      if (this.text[i] !== '\n') continue;
      line++;
      lineStart = i + 1;
    }
    return new JsonError(`${problem} at line ${line} column ${end - lineStart}`);
  }
}
