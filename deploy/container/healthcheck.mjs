// Asks /healthz where the container's node listens. Flags, variables or a file may say where, so
// Kiwi works it out from the command line of the container, which the init keeps.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { get } from 'node:http';

const [commandFile = '/proc/1/cmdline'] = process.argv.slice(2);
const words = readFileSync(commandFile, 'utf8').split('\0').slice(0, -1);
const command = words.includes('serve') ? words.slice(words.indexOf('serve')) : ['serve'];
const settings = execFileSync('kiwi', [...command, '--print-config'], { encoding: 'utf8' });
const server = settings.slice(settings.search(/^\[server\]/m));
const [, port] = /^port = (\d+)/m.exec(server);
const [, binding] = /^binding = "-?([^"]*)"/m.exec(server);
const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[binding] ?? binding;
get({ host, port, path: '/healthz' }, ({ statusCode }) => process.exit(statusCode === 200 ? 0 : 1));
