import { defaultLimits } from '@kiwi/checkpoint-storage';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/** By how much each measure may rise. The README explains the figures. */
const tolerances = {
  heap: { unit: 'bytes', plus: 2 * mebibyte },
  buffers: { unit: 'bytes', plus: 2 * mebibyte },
  resident: { unit: 'bytes', plus: 32 * mebibyte },
  descriptors: { unit: 'open', plus: 4 },
  series: { unit: 'series', plus: 4 },
  checkpoint: { unit: 'bytes', plus: 16 * kibibyte },
  files: { unit: 'files', plus: 6 },
  segments: { unit: 'files of one checkpoint', plus: defaultLimits.segmentsMax },
  restart: { unit: 'ms of CPU time', plus: 100, share: 0.5 },
} satisfies Record<string, { unit: string; plus: number; share?: number }>;

type Measure = keyof typeof tolerances;
export type Figures = Partial<Record<Measure, number>>;
/** The figures of each node or process, by its name. */
export type Sample = ReadonlyMap<string, Figures>;

/** One sentence for each measure that has grown too much, or that the later sample lacks. */
export function growthBetween(early: Sample, late: Sample): string[] {
  return [...early].flatMap(([subject, figures]) =>
    (Object.entries(figures) as [Measure, number][]).flatMap(([measure, before]) => {
      const { unit, plus, share = 0 } = { share: undefined, ...tolerances[measure] };
      const after = late.get(subject)?.[measure] ?? NaN;
      const allowed = Math.round(before * (1 + share) + plus);
      if (after <= allowed) return [];
      return `${measure} of ${subject} has grown from ${before} to ${after} ${unit}, beyond ${allowed}`;
    }),
  );
}
