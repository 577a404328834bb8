/** Records of an RDB file besides keys. They share the number space of the value types. */
export const opcodes = {
  /** A key with data of a module. */
  moduleValue: 7,
  /** Redis uses this opcode for what modules have attached to the next key. */
  keyMetadata: 243,
  /** Valkey uses this opcode for the slots that a node of a cluster is receiving. */
  slotImport: 243,
  slotInfo: 244,
  function: 245,
  moduleData: 247,
  idleTime: 248,
  frequency: 249,
  aux: 250,
  sizes: 251,
  deadlineMs: 252,
  deadlineSeconds: 253,
  database: 254,
  end: 255,
} as const;
