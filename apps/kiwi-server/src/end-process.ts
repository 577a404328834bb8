/**
 * Ends the process. `process.exit` waits for every thread, also for one that a hanging mount of the
 * backup holds. Only a signal ends such a process.
 */
export async function endProcess(status: number): Promise<never> {
  const isUsingFiles = process.getActiveResourcesInfo().includes('FSReqPromise');
  if (isUsingFiles && (await import('@kiwi/backup')).isDirectoryStuck()) {
    // A service manager takes SIGTERM for a clean stop.
    const signal = status === 0 ? 'SIGTERM' : 'SIGKILL';
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }
  process.exit(status);
}
