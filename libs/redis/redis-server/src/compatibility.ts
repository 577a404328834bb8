/**
 * The release of Redis that Kiwi follows in commands, replies and error texts. Clients and
 * libraries use it to decide which features are available.
 */
export const redisVersion = '7.2.4';
