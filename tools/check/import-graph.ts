import { dirname } from 'node:path';
import type { Import } from './imports.ts';

/** Which files, folders or projects import which others. */
export class ImportGraph {
  readonly #edges = new Map<string, Map<string, Import[]>>();

  add(from: string, to: string, reason: Import): void {
    this.#edges.getOrInsert(from, new Map()).getOrInsert(to, []).push(reason);
  }

  /** Describes each cycle that includes a folder, beginning with its rarest imports. */
  describeCycles(): string[] {
    const reach = new Map(this.#edges.keys().map((entry) => [entry, this.#reachedFrom(entry)]));
    const reported = new Set<string>();
    const lines: string[] = [];
    for (const [entry, reached] of reach) {
      if (entry.endsWith('.ts') || reported.has(entry) || !reached.has(entry)) continue;
      const cycle = [...reached].filter((other) => reach.get(other)?.has(entry));
      const edges = cycle.flatMap((from) =>
        [...(this.#edges.get(from) ?? [])].flatMap(([to, all]) =>
          cycle.includes(to) ? [all] : [],
        ),
      );
      const names = cycle.join(', ').replaceAll(`, ${dirname(entry)}/`, ', ');
      lines.push(`These import each other: ${names}`);
      for (const [first, ...others] of edges.sort((a, b) => a.length - b.length)) {
        const more = others.length > 0 ? `, and ${others.length} more` : '';
        lines.push(`  ${first?.file} -> ${first?.specifier}${more}`);
      }
      for (const member of cycle) reported.add(member);
    }
    return lines;
  }

  #reachedFrom(start: string): Set<string> {
    const reached = new Set(this.#edges.get(start)?.keys());
    for (const entry of reached) {
      for (const next of this.#edges.get(entry)?.keys() ?? []) reached.add(next);
    }
    return reached;
  }
}
