import { measureShapes } from './measure-shape.ts';
import { shapes } from './shapes.ts';

// This prints the figures of the shapes whose names match its argument, or of all.
const pattern = new RegExp(process.argv[2] ?? '');
const chosen = Object.entries(shapes).filter(([name]) => pattern.test(name));
for await (const one of measureShapes(chosen)) process.stdout.write(`${JSON.stringify(one)}\n`);
