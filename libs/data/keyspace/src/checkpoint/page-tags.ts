/**
 * The first byte of each item in the page of a slot part. An entry that is whole in the arena is
 * copied, and its kind is its tag: 0, 1 or 6.
 */

/** The item is the deadline of the next entry. */
export const deadlineTag = 2;
/** That tag and a double. */
export const deadlineItemBytes = 9;
/** Tags of other entries: key, then value. Collections use the tags of their codecs. */
export const separateTextTag = 3;
export const separateNumberTag = 4;
export const largeStringTag = 5;

/** Added to a collection's tag when it has its own pages. */
export const largeFlag = 0x40;
export const tagMask = 0x3f;
