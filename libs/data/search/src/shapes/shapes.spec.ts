import { describe, expect, it } from '@jest/globals';
import { CommandError } from '@kiwi/commands';
import { finish } from '@kiwi/keyspace';
import * as fc from 'fast-check';
import { shapePointsMax } from '../limits.ts';
import { Pace } from '../tables/pace.ts';
import { Dice } from '../testing/dice.ts';
import { movedShape, naivelyRelates, randomShape, relations } from '../testing/naive-shapes.ts';
import { QueriedIndex } from '../testing/queried-index.ts';
import { readShape } from './read-shape.ts';
import { relates } from './relations.ts';
import { boxOfPacked, packedMeets, unpacked } from './shape.ts';

type System = 'FLAT' | 'SPHERICAL';

const read = (text: string, coordinates: System) =>
  finish(readShape(text, { coordinates }, new Pace()));

function relationsOf(first: string, second: string, system: System): string {
  const a = read(first, system);
  const b = read(second, system);
  if (!packedMeets(a, 0, boxOfPacked(b))) return 'DISJOINT';
  return relations
    .filter((it) => finish(relates(unpacked(a), it, unpacked(b), new Pace())))
    .join(' ');
}

const polygon = (points: string) => `POLYGON((${points},${points.split(',')[0]}))`;
const within = 'WITHIN INTERSECTS';
const equal = 'WITHIN CONTAINS INTERSECTS';

/** Every other point lies at this share of the radius. */
function star(length: number, share: number): string {
  const points = Array.from({ length }, (_, i) =>
    [Math.cos, Math.sin]
      .map((of) => of((2 * Math.PI * i) / length) * (i % 2 ? share : 1))
      .join(' '),
  );
  return polygon(points.join());
}

describe('the relations of shapes', () => {
  it('are those of their sets of points, also where outlines touch', () => {
    const dice = new Dice(1);
    const seen = new Set<string>();
    for (let round = 0; round < 2000; round++) {
      const a = randomShape(dice);
      const b = randomShape(dice);
      const expected = relations.filter((it) => naivelyRelates(a, it, b)).join(' ');
      expect(`${a} ${relationsOf(a, b, 'FLAT')} ${b}`).toBe(`${a} ${expected} ${b}`);
      seen.add(expected);
    }
    expect(seen.size).toBe(5);
  });

  it('stay when a plane is projected onto any part of the sphere from its middle', () => {
    const dice = new Dice(2);
    for (let round = 0; round < 500; round++) {
      const tilt = dice.below(628) / 100;
      const turn = dice.below(360);
      const scale = dice.pick([1e-6, 0.05, 2]);
      const projected = (x: number, y: number) => {
        const east = scale * (x - 4);
        const north = scale * (y - 4);
        const out = Math.cos(tilt) - north * Math.sin(tilt);
        const up = Math.sin(tilt) + north * Math.cos(tilt);
        const longitude = ((Math.atan2(east, out) * 180) / Math.PI + 360 + turn) % 360;
        return [longitude - 180, (Math.atan2(up, Math.hypot(east, out)) * 180) / Math.PI] as const;
      };
      // The projection rounds, so no rings may touch: neither those of two shapes, nor two holes.
      const a = randomShape(dice);
      const b = randomShape(dice);
      if ([a, b].some((text) => text.split('),').length > 2)) continue;
      const aside = (x: number, y: number) => [x + 0.3, y + 0.1] as const;
      expect(
        relationsOf(
          movedShape(a, projected),
          movedShape(b, (x, y) => projected(...aside(x, y))),
          'SPHERICAL',
        ),
      ).toBe(relationsOf(a, movedShape(b, aside), 'FLAT'));
    }
  });

  const box = polygon('10 0,70 0,70 60,10 60');
  const arctic = polygon('0 70,120 70,-120 70');
  const pacific = polygon('170 -10,-170 -10,-170 10,170 10');

  it.each([
    ['an edge bulges towards the pole', 'POINT(40 63)', box, within],
    ['it does so only as far as its great circle', 'POINT(40 64)', box, 'DISJOINT'],
    ['a meridian is exact', 'POINT(10 33.3)', box, 'INTERSECTS'],
    ['the equator is exact', 'POINT(33.3 0)', box, 'INTERSECTS'],
    ['a part shares a meridian', polygon('10 7,20 9,10 13'), box, within],
    ['a neighbour shares a meridian', polygon('10 7,0 9,10 13'), box, 'INTERSECTS'],
    ['the winding does not matter', polygon('10 60,70 60,70 0,10 0'), box, equal],
    ['the far side is outside', polygon('-175 -5,-100 -5,-140 -70'), box, 'DISJOINT'],
    ['a ring can enclose a pole', 'POINT(5 90)', arctic, within],
    ['an edge can pass a pole', 'POINT(5 90)', polygon('30 70,-150 70,100 60'), 'INTERSECTS'],
    ['an edge takes the shorter way', 'POINT(-180 0)', pacific, within],
    ['it does not take the longer one', 'POINT(0 0)', pacific, 'DISJOINT'],
    ['180 is -180', 'POINT(180 5)', 'POINT(-180 5)', equal],
    ['nearly a hemisphere is allowed', arctic, polygon('0 1,100 1,-130 1'), within],
  ])('follow the sphere: %s', (_, a, b, expected) => {
    expect(relationsOf(a, b, 'SPHERICAL')).toBe(expected);
  });

  it('are found in steps for the largest polygons', () => {
    const shape = unpacked(read(star(shapePointsMax - 1, 1), 'FLAT'));
    const steps = [...relates(shape, 'WITHIN', shape, new Pace())].length;
    expect(steps).toBeGreaterThan(100);
    expect(steps).toBeLessThan(1000);
  });
});

describe('the text of a shape', () => {
  const shell = '(0 0,9 0,9 9,0 9,0 0)';

  it.each([
    ['POINT or POLYGON at offset 0', 'LINESTRING(0 0,1 1)'],
    ['expected ) at offset 10', 'POINT(1 2 3)'],
    ['expected a longitude at offset 6', 'POINT(1-2)'],
    ['the end at offset 11', 'POINT(1 2) x'],
    ['a latitude from -90 to 90 at offset 8', 'POINT(1 91)'],
    ['a magnitude of 1e-50', 'POINT(1 1e-99)'],
    ['to end with its first point', 'POLYGON((0 0,1 0,1 1,0 1))'],
    ['three different points', polygon('0 0,1 1,1 1')],
    ['ring 1 crosses', polygon('0 0,2 2,2 0,0 2')],
    ['ring 1 crosses', polygon('0 0,1 0,2 0')],
    [
      'one hemisphere',
      polygon('175.6376 -62.3731,-63.8968 -0.8323,174.9855 33.0994,67.8147 43.6614'),
    ],
    ['one hemisphere', polygon('0 0,180 0,90 40')],
    ['ring 2 is a hole', `POLYGON(${shell},(1 1,10 1,1 2,1 1))`],
    ['ring 2 is a hole', `POLYGON(${shell},${shell})`],
    ['ring 3 overlaps', `POLYGON(${shell},(3 2,5 3,3 4,3 2),(3 5,1 4,3 3,3 5))`],
    ['ring 3 overlaps', `POLYGON(${shell},(2 2,3 2,2 3,2 2),(1 1,8 1,1 8,1 1))`],
  ])('is refused: %s', (message, text) => {
    expect(() => read(text, 'SPHERICAL')).toThrow(message);
  });

  it('is refused if its corners surround the middle of the sphere', () => {
    const dice = new Dice(3);
    for (let round = 0; round < 300; round++) {
      const corners = [
        [0, 70],
        [0, -30],
        [120, -30],
        [-120, -30],
      ].map((corner) => corner.map((degrees) => degrees + dice.below(10)).join(' '));
      expect(() => read(polygon(corners.join()), 'SPHERICAL')).toThrow('one hemisphere');
    }
  });

  it('has limits', () => {
    expect(() => read(star(shapePointsMax, 1), 'FLAT')).toThrow('up to 16384 points');
    expect(() => read(star(4000, 0.001), 'FLAT')).toThrow('too many long edges');
  });

  it('is refused, or is a shape that equals itself, whatever is changed in it', async () => {
    const piece = fc.oneof(
      fc.constantFrom(...'0123456789(),. -e', '', '180', '90', '1e49', ',1 1', 'nan', '\xff'),
      fc.string({ maxLength: 2 }),
    );
    const changes = fc.array(fc.tuple(fc.nat(), fc.nat(2), piece), { minLength: 1, maxLength: 2 });
    let accepted = 0;
    await fc.assert(
      fc.property(
        fc.nat(),
        changes,
        fc.constantFrom<System>('FLAT', 'SPHERICAL'),
        (seed, edits, system) => {
          const letters = [...randomShape(new Dice(seed))];
          for (const [at, count, added] of edits) letters.splice(at % letters.length, count, added);
          try {
            expect(relationsOf(letters.join(''), letters.join(''), system)).toBe(equal);
            accepted++;
          } catch (error) {
            if (!(error instanceof CommandError)) throw error;
          }
        },
      ),
      { numRuns: 3000 },
    );
    expect(accepted).toBeGreaterThan(100);
  });
});

describe('a GEOSHAPE field', () => {
  const documents = {
    berlin: { g: 'point ( 13.4 52.5 )' },
    lima: { g: polygon('-77 -12,-76 -12,-76 -11') },
    none: {},
    broken: { g: 'POINT(1)' },
    several: { g: ['POINT(13 52)', 'POINT(14 52)'] },
  };
  const ask = (query: string, shape = polygon('-25 35,40 35,40 70,-25 70')) =>
    new QueriedIndex('ON JSON SCHEMA $.g AS g GEOSHAPE INDEXMISSING', documents, 2).ask('search', [
      [query],
      'NOCONTENT DIALECT 2 PARAMS 2 s',
      [shape],
    ]);

  it('finds only documents with a valid shape', () => {
    expect(ask('@g:[within $s]')).toEqual([1, 'berlin']);
    expect(ask('@g:[DISJOINT $s]')).toEqual([1, 'lima']);
    expect(ask('-@g:[INTERSECTS $s]')).toEqual([2, 'lima', 'none']);
    expect(ask('ismissing(@g)')).toEqual([1, 'none']);
  });

  it('refuses a wrong clause', () => {
    expect(ask('absent @g:[WITHIN $s]', 'POINT(1)')).toContain('expected a latitude at offset 7');
    expect(ask('@g:[WITHIN POINT(1 1)]')).toContain('expected a parameter');
    expect(ask('@g:[1 2 3 km]')).toContain('expected WITHIN');
  });
});
