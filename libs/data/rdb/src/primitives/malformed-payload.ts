/** Thrown for an invalid payload. RESTORE replies with `Bad data format`. */
export class MalformedPayload extends Error {}
