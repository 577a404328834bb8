import type { DataCommand } from '../table/command.ts';
import {
  jsonArrappend,
  jsonArrindex,
  jsonArrinsert,
  jsonArrlen,
  jsonArrpop,
  jsonArrtrim,
} from './json-arrappend.ts';
import { jsonClear, jsonDel, jsonForget } from './json-del.ts';
import { jsonGet, jsonMget } from './json-get.ts';
import { jsonMset } from './json-mset.ts';
import { jsonNumincrby, jsonNummultby, jsonNumpowby, jsonToggle } from './json-numincrby.ts';
import { jsonMerge, jsonSet } from './json-set.ts';
import { jsonStrappend, jsonStrlen } from './json-strappend.ts';
import { jsonDebug, jsonObjkeys, jsonObjlen, jsonResp, jsonType } from './json-type.ts';

export const jsonCommands: readonly DataCommand[] = [
  jsonArrappend,
  jsonArrindex,
  jsonArrinsert,
  jsonArrlen,
  jsonArrpop,
  jsonArrtrim,
  jsonClear,
  jsonDebug,
  jsonDel,
  jsonForget,
  jsonGet,
  jsonMerge,
  jsonMget,
  jsonMset,
  jsonNumincrby,
  jsonNummultby,
  jsonNumpowby,
  jsonObjkeys,
  jsonObjlen,
  jsonResp,
  jsonSet,
  jsonStrappend,
  jsonStrlen,
  jsonToggle,
  jsonType,
];
