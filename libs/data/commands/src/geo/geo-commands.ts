import type { DataCommand } from '../table/command.ts';
import { geoadd, geodist, geohash, geopos } from './geo-positions.ts';
import {
  georadius,
  georadiusbymember,
  georadiusbymemberRo,
  georadiusRo,
  geosearch,
  geosearchstore,
} from './georadius.ts';

/** The commands of Redis's group "geo". */
export const geoCommands: readonly DataCommand[] = [
  geoadd,
  geodist,
  geohash,
  geopos,
  georadius,
  georadiusRo,
  georadiusbymember,
  georadiusbymemberRo,
  geosearch,
  geosearchstore,
];
