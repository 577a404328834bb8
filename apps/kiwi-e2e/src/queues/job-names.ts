/**
 * A job's name is its whole content, and its id where the library lets the producer choose one.
 * All names are equally long, so one can be found in any encoding that keeps text as it is.
 */
export const jobPrefix = (producer: number): string => `job-${producer}-`;

export const jobName = (prefix: string, number: number): string =>
  prefix + String(number).padStart(7, '0');

export const jobsIn = (text: string): string[] => text.match(/job-\d-\d{7}/g) ?? [];
