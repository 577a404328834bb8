/** A record begins with the length of its key, the length of its value, and the room for that. */
export const keyLengthAt = 0;
export const lengthAt = 4;
export const roomAt = 8;
export const headBytes = 12;
