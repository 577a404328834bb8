/** How many connections may wait at a port until the node accepts them, as in Redis. */
export const backlog = 511;
