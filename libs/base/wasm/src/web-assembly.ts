/** The part of the WebAssembly JavaScript API that is used here. The types of Node.js lack it. */

/** Marks a compiled module. */
export interface WasmModule {
  readonly [Symbol.toStringTag]: string;
}

export interface WasmMemory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

export interface WasmTable {
  get(index: number): unknown;
  set(index: number, value: unknown): void;
  /** Adds elements and returns the index of the first one. */
  grow(count: number): number;
}

interface WasmImport {
  readonly module: string;
  readonly name: string;
}

export type WasmImports = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

interface WebAssemblyApi {
  readonly Module: {
    new (bytes: Uint8Array): WasmModule;
    imports(module: WasmModule): readonly WasmImport[];
  };
  /** Both sizes count pages of 64 KiB. */
  readonly Memory: new (pages: { initial: number; maximum?: number }) => WasmMemory;
  /** The class of traps. */
  readonly RuntimeError: new () => Error;
  readonly Instance: new (
    module: WasmModule,
    imports: WasmImports,
  ) => { readonly exports: Readonly<Record<string, unknown>> };
}

export const { WebAssembly: webAssembly } = globalThis as unknown as {
  WebAssembly: WebAssemblyApi;
};
