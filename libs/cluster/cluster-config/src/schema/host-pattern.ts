/** Allows neither white space nor invisible characters. */
export const hostPattern = /^[^\s\p{C}[\]/]+$/u;
export const hostText = 'a host name or address, IPv6 without brackets';
/** Matches a host or an empty text. */
export const optionalHostPattern = /^[^\s\p{C}[\]/]*$/u;
