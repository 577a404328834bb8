/**
 * A command throws this when it pauses. It has not replied yet, and must run again with the same
 * arguments to continue.
 */
export const commandPaused = new Error('the command has paused');
