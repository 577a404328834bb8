/** The working tree, or the release from which it upgrades. This is also the tag of its image. */
export type Release = 'present' | 'previous';

/** Where the guest has the files of a release. */
export const sourceOf = (release: Release): string => `/inputs/${release}/source`;
