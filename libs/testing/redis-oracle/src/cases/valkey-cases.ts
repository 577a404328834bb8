import { newestValkey, script } from '@kiwi/redis-recording';
import type { Script } from '@kiwi/redis-recording';

/** What only Valkey has. */
export const valkeyCases: readonly Script[] = [
  script(
    'DELIFEQ',
    `
    RPUSH l x
    SET a 1
    DELIFEQ l x
    DELIFEQ no 1
    DELIFEQ a 01
    SET a 2 IFEQ 1
    DELIFEQ a 2
    EXISTS a`,
  ),
  script(
    'BITCOUNT with a start alone',
    `
    SET s foobar
    BITCOUNT s 2
    BITCOUNT s -2
    BITCOUNT s -20
    BITCOUNT s 20
    BITCOUNT s x
    BITCOUNT no 1`,
  ),
  script(
    'HSETEX with a condition on the key',
    `
    RPUSH l x
    HSETEX l NX FIELDS 1 f v
    HSETEX h XX FIELDS 1 f v
    HSETEX h NX FXX FIELDS 1 f v
    HSETEX h NX XX FIELDS 1 f v
    HSETEX h NX NX FIELDS 1 f v
    HSETEX h NX FIELDS 1 g v
    HSETEX h XX FNX EX 5000 FIELDS 1 g v
    HTTL h FIELDS 2 f g`,
  ),
  script(
    'ZSCAN with NOSCORES',
    `
    ZADD z 1 a 2 b 3 noscores
    ZSCAN z 0 NOSCORES
    ZSCAN z 0 MATCH noscores
    ZSCAN z 0 NOSCORES MATCH a COUNT 5
    ZSCAN no 0 NOSCORES`,
  ),
  script(
    'BYPOLYGON',
    `
    GEOADD g 13.361389 38.115556 palermo 15.087269 37.502669 catania 12.5 41.9 rome
    GEOSEARCH g BYPOLYGON 3 12 36 17 37 13 40 WITHDIST WITHCOORD WITHHASH
    GEOSEARCH g BYPOLYGON 3 12 36 17 37 13 40 DESC COUNT 1
    GEOSEARCH no BYPOLYGON 3 12 36 17 37 13 40
    GEOSEARCH g BYPOLYGON 4 -170 -80 170 -80 170 80 -170 80 WITHDIST
    GEOSEARCH g BYPOLYGON 3 1 1 1 1 1 1
    GEOSEARCH g BYPOLYGON 2 12 36 17 37 ASC
    GEOSEARCH g BYPOLYGON 4 12 36 17 37 1 1
    GEOSEARCH g BYPOLYGON 9999999999 12 36 17 37 1 1
    GEOSEARCH g BYPOLYGON 3 12 36 17 37 1 89
    GEOSEARCH g FROMLONLAT 1 1 BYPOLYGON 3 12 36 17 37 13 40
    GEOSEARCH g BYPOLYGON 3 12 36 17 37 13 40 FROMMEMBER rome
    GEOSEARCH g BYPOLYGON 3 12 36 17 37 13 40 BYRADIUS 1 m
    GEOSEARCH g BYPOLYGON 3 12 36 17 37 13 40 BYPOLYGON 3 1 1 2 2 3 1
    GEOSEARCHSTORE d g BYPOLYGON 3 12 36 17 37 13 40
    ZRANGE d 0 -1 WITHSCORES
    GEOSEARCHSTORE d g BYPOLYGON 3 1 1 2 2 3 1
    EXISTS d`,
  ),
].map((one) => ({ ...one, server: newestValkey }));
