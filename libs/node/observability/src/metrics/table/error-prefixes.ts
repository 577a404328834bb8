/** The first words of Kiwi's own errors. A script can reply with any other. */
const ownPrefixes: ReadonlySet<string> = new Set(
  `BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CROSSSLOT DENIED ERR EXECABORT EXECUTED INDETERMINATE
  INVALIDOBJ IOERR LOADING MISCONF MOVED NOAUTH NOGROUP NOMASTERLINK NOPERM NOPROTO NOQUORUM
  NOSCRIPT NOTBUSY OOM READONLY TESTFAILED TRIMMED TRYAGAIN UNBLOCKED UNKILLABLE WRONGPASS
  WRONGTYPE`.split(/\s+/),
);

export function ownPrefixOf(prefix: string): string {
  return ownPrefixes.has(prefix) ? prefix : 'other';
}
