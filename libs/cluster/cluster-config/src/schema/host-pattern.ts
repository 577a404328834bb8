/** Allows neither white space nor invisible characters. */
export const hostPattern = /^[^\s\p{C}[\]/]+$/u;
export const hostText = 'a host name or address, IPv6 without brackets';
/** The same, or nothing. */
export const optionalHostPattern = /^[^\s\p{C}[\]/]*$/u;
