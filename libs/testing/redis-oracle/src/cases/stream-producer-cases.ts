import { scriptsFor } from '@kiwi/redis-recording';

const newest = { since: '8.8' };

/** The ids after this one depend on no clock, and their records do not expire. */
const future = 'XADD s 9999999999999-0 f v';

/** Idempotent producers. */
export const streamProducerCases = scriptsFor(newest, {
  'idempotent XADD with wrong arguments': String.raw`
    XADD s IDMP p a 1 f v
    XADD s IDMP p a 1-* f v
    XADD s IDMP p a bad f v
    XADD s IDMP "" "" * f v
    XADD s IDMP p "" * f v
    XADD s IDMPAUTO "" * f v
    XADD s IDMPAUTO p IDMP "" a * f v
    XADD s IDMP p a LIMIT 1 5 f v
    XADD s IDMP p a *
    XADD s NOMKSTREAM NOMKSTREAM IDMP p
    XADD s NOMKSTREAM IDMP p a * f v
    XTRIM s IDMP p a MAXLEN 1
    EXISTS s`,
  'idempotent XADD': String.raw`
    ${future}
    XADD s IDMP p a * f v
    XADD s IDMP p a MAXLEN 0 * f other
    XADD s IDMP q a * f v
    XADD s IDMPAUTO p * a 1 b 2
    XADD s IDMPAUTO p * b 2 a 1
    XADD s IDMPAUTO p * a 2 b 1
    XADD s IDMPAUTO p * ab c
    XADD s IDMPAUTO p * a bc
    XADD s IDMPAUTO p * f v f v
    XADD s IDMPAUTO p * g w g w
    XADD s IDMPAUTO p * f v
    # This is the name that IDMPAUTO has given the last message.
    XADD s IDMP p "n\x95r\x9e\xe7'\xf0\x81J\xed\xff\xbaUs\x00y" * f other
    XTRIM s MAXLEN 0
    XADD s IDMP p a * f v
    XINFO STREAM s
    COPY s {s}copy
    XADD {s}copy IDMP p a * f v
    XINFO STREAM {s}copy FULL
    XSETID s 18446744073709551615-18446744073709551615
    XADD s IDMP p a * f v
    XADD s IDMP p b * f v`,
  XCFGSET: String.raw`
    SET text x
    XCFGSET text
    XCFGSET absent bad
    ${future}
    XCFGSET s
    XCFGSET s IDMP-DURATION
    XCFGSET s bad 1
    XCFGSET s IDMP-DURATION 0
    XCFGSET s IDMP-DURATION 86401
    XCFGSET s IDMP-DURATION x
    XCFGSET s IDMP-DURATION 1 IDMP-DURATION x
    XCFGSET s IDMP-MAXSIZE 10001
    XCFGSET s IDMP-MAXSIZE 1 IDMP-MAXSIZE 2
    XADD s IDMP p a * f v
    XCFGSET s IDMP-MAXSIZE 100 IDMP-DURATION 100
    XADD s IDMP p a * f v
    XCFGSET s idmp-maxsize 2
    XINFO STREAM s
    XADD s IDMP p a * f v
    XADD s IDMP p b * f v
    XADD s IDMP p a * f v
    XADD s IDMP p c * f v
    XADD s IDMP p b * f v
    XADD s IDMP p a * f v
    XINFO STREAM s
    XCFGSET s IDMP-DURATION 86400
    XINFO STREAM s`,
  XIDMPRECORD: String.raw`
    SET text x
    XIDMPRECORD text "" "" bad
    XIDMPRECORD text p a 1
    XIDMPRECORD absent "" a 1
    ${future}
    XADD s * f v
    XIDMPRECORD s "" "" 9
    XIDMPRECORD s p "" 9
    XIDMPRECORD s p a 9
    XIDMPRECORD s p a 9999999999999-0
    XIDMPRECORD s p a 9999999999999
    XIDMPRECORD s p a 9999999999999-1
    XIDMPRECORD s p b 9999999999999-0
    XADD s IDMP p a * f v
    XINFO STREAM s`,
});
