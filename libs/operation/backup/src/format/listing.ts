/**
 * Reads parts of folders that may have millions of files. The memory and the number of requests
 * depend on what the caller takes, and not on the size of the folder.
 */
import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget, ListedFile, NameRange } from '../backup-target.ts';
import { indexOfName, namePrefix } from './names.ts';

export const pageFiles = 1000;
/** A store's answer is parsed in one piece, so a longer one would pause the node's clients. */
export const answerFiles = 250;
/** It sorts after every name that begins with a digit. */
const afterNumbers = ':';

export function isWithin(name: string, { after = '', before }: NameRange): boolean {
  return name > after && (before === undefined || name < before);
}

/** The first files of a range. There are fewer than its limit only at its end. */
export async function pageOf(
  target: BackupTarget,
  folder: string,
  range: NameRange,
): Promise<readonly ListedFile[]> {
  if (target.page) return target.page(folder, range);
  const names = (await target.list(folder)).filter((name) => isWithin(name, range));
  return names.slice(0, range.limit).map((name) => ({ name, isArchived: false }));
}

export async function* pagesOf(
  target: BackupTarget,
  folder: string,
  { after = '', limit = pageFiles } = {},
): AsyncGenerator<readonly ListedFile[], void, undefined> {
  for (;;) {
    const page = await pageOf(target, folder, { after, limit });
    yield page;
    if (page.length < limit) return;
    after = (page.at(-1) as ListedFile).name;
  }
}

export interface BackwardRange {
  /** Files whose names begin with a higher index are left out. */
  readonly to?: LogIndex;
  /** A guess of the last index. A good one saves requests. */
  readonly near: LogIndex;
  /** The most files on a page. */
  readonly limit: number;
}

/** The pages of a folder of numbered files, from the last to the first. Each is ascending. */
export async function* pagesBackwards(
  target: BackupTarget,
  folder: string,
  { to = Infinity, near, limit: limitMax }: BackwardRange,
): AsyncGenerator<readonly ListedFile[], void, undefined> {
  // Each step of a search is one request.
  const limit = target.lastPage ? limitMax : Math.min(limitMax, answerFiles);
  let before = to === Infinity ? afterNumbers : namePrefix(to + 1);
  for (let span = limit / 2; ;) {
    const range = { after: '0', before, limit };
    const page = await (target.lastPage?.(folder, range) ??
      searchLastPage(target, folder, range, near, span));
    const [first] = page;
    if (first === undefined) return;
    yield page;
    if (target.lastPage && page.length < limit) return;
    const index = indexOfName(first.name) ?? near;
    // The files before this page probably lie as close together as its own.
    span = (Math.max(1, (near - index) / page.length) * limit) / 2;
    before = first.name;
    near = index;
  }
}

/**
 * Some of the last files of a range. A store lists only forwards, so this searches for an index
 * after which there is less than a page: with growing steps from a guess, and then by halving.
 */
async function searchLastPage(
  target: BackupTarget,
  folder: string,
  range: NameRange,
  near: LogIndex,
  firstSpan: number,
): Promise<readonly ListedFile[]> {
  let full: readonly ListedFile[] = [];
  let emptyFrom = (indexOfName(range.before ?? '') ?? Infinity) + 1;
  for (let from = near - firstSpan, span = firstSpan; ;) {
    const known = full.at(-1)?.name ?? '';
    const guess = namePrefix(from);
    const page = await pageOf(target, folder, { ...range, after: guess > known ? guess : known });
    if (page.length === range.limit) full = page;
    else if (page.length > 0) return page;
    else if (guess <= known || from < 1) return full;
    else emptyFrom = from;
    span *= 8;
    const low = indexOfName(full.at(-1)?.name ?? '') ?? 0;
    if (full.length === 0) from = emptyFrom - span;
    else from = emptyFrom === Infinity ? low + span : Math.floor((low + emptyFrom) / 2);
  }
}

/** Which of these files exist and can be read. It takes at most one request for each. */
export async function readableOf(
  target: BackupTarget,
  folder: string,
  names: Iterable<string>,
): Promise<Set<string>> {
  const wanted = new Set(names);
  const found = new Set<string>();
  const limit = Math.min(wanted.size + 1, 100);
  let listedTo = '';
  for (const name of [...wanted].sort()) {
    if (target.has) {
      if (await target.has(`${folder}/${name}`)) found.add(name);
      continue;
    }
    // A short page proves nothing about later names, because some stores count delete markers.
    for (let isShort = false; name > listedTo && !isShort;) {
      const stem = name.slice(0, -1);
      const page = await pageOf(target, folder, {
        after: stem > listedTo ? stem : listedTo,
        limit,
      });
      for (const file of page) if (wanted.has(file.name) && !file.isArchived) found.add(file.name);
      isShort = page.length < limit;
      listedTo = page.at(-1)?.name ?? listedTo;
    }
  }
  return found;
}

/** The path of the first of these files that is gone, or null. Only a read proves that. */
export async function firstMissing(
  target: BackupTarget,
  folder: string,
  names: readonly string[],
): Promise<string | null> {
  const listed = await readableOf(target, folder, names);
  for (const name of names.filter((one) => !listed.has(one))) {
    const [next] = await pageOf(target, folder, { after: name.slice(0, -1), limit: 1 });
    const path = `${folder}/${name}`;
    // An archived file is there, although a read would fail.
    if (next?.name !== name && (await target.read(path)) === null) return path;
  }
  return null;
}

/** Hides the latency of a store. */
const removalsAtOnce = 8;
/** The most files that one step of a cleanup removes. Other work gets its turn between two. */
export const removalsMax = 5000;

export async function removeAll(
  target: BackupTarget,
  paths: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  for (let at = 0; at < paths.length; at += removalsAtOnce) {
    signal?.throwIfAborted();
    await Promise.all(paths.slice(at, at + removalsAtOnce).map((path) => target.remove(path)));
  }
}
