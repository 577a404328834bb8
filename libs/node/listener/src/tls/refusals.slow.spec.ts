import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { realDisk } from '@kiwi/data-directory';
import { realClock, silentLogger } from '@kiwi/kernel';
import { needs } from '@kiwi/test-needs';
import { Certificates } from './certificates.ts';

const dayMs = 86_400_000;
const members = ['--tls-members=true', '--tls-client-certificates=allowed'];

needs(describe, 'openssl')('certificates that a peer would refuse', () => {
  let directory: string;
  const path = (name: string) => join(directory, name);
  const read = (name: string) => readFileSync(path(name), 'utf8');
  const openssl = (line: string) =>
    execFileSync('openssl', line.split(' '), { cwd: directory, stdio: 'pipe' });
  const newKey = (name: string) =>
    `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -nodes -keyout ${name}.key -subj /CN=${name}`;
  const forHost = 'subjectAltName=DNS:kiwi-1';

  function issue(name: string, issuer: string, extensions = forHost, days = 300): void {
    writeFileSync(path('extensions'), extensions);
    openssl(`req ${newKey(name)} -out request`);
    const signer = `-CA ${issuer}.crt -CAkey ${issuer}.key -CAcreateserial`;
    openssl(`x509 -req -in request ${signer} -extfile extensions -days ${days} -out ${name}.crt`);
  }

  function install(chain: string, authorities: string): void {
    const joined = (names: string) => names.replace(/(\S+) ?/g, (_, name) => read(`${name}.crt`));
    writeFileSync(path('node.crt'), joined(chain));
    writeFileSync(path('node.key'), read(`${chain.split(' ')[0]}.key`));
    writeFileSync(path('trusted.crt'), joined(authorities));
  }

  async function open(chain: string, authorities: string, flags = members) {
    install(chain, authorities);
    const files = { certificate: 'node.crt', key: 'node.key', ca: 'trusted.crt' };
    const argv = Object.entries(files).map(([flag, name]) => `--tls-${flag}=${path(name)}`);
    const { tls } = parseConfig({ env: {}, argv: [...argv, ...flags] });
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (event: string) => void warnings.push(event) };
    const clock = { ...realClock };
    const certificates = await Certificates.open(tls, logger, { clock, disk: realDisk }, 'kiwi-1');
    certificates.stop();
    const look = async () => {
      await certificates.refresh();
      const shown = new X509Certificate(certificates.current.cert).subject.slice('CN='.length);
      return { shown, ...certificates.faults };
    };
    return { certificates, clock, warnings, look };
  }

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'kiwi-refusals-'));
    for (const [name, days] of Object.entries({ ca: 400, brief: 2 }))
      openssl(`req -x509 ${newKey(name)} -days ${days} -out ${name}.crt`);
    openssl('req -x509 -key brief.key -subj /CN=brief -days 200 -out renewed.crt');
    issue('good', 'ca');
    issue('foreign', 'brief');
    issue('middle', 'ca', 'basicConstraints=CA:TRUE', 5);
    issue('below', 'middle');
    issue('misnamed', 'ca', 'subjectAltName=DNS:kiwi-2');
    issue('client', 'ca', `${forHost}\nextendedKeyUsage=clientAuth`);
    issue('server', 'ca', `${forHost}\nextendedKeyUsage=serverAuth`);
    issue('signer', 'ca', `${forHost}\nkeyUsage=cRLSign`);
    issue('ended', 'ca', forHost, 0);
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  it.each([
    ['foreign', 'brief', 2],
    ['below middle', 'ca', 5],
    ['foreign', 'brief renewed', 200],
    ['good', 'brief ca', 300],
  ])('"%s" under "%s" expires after %d days', async (chain, authorities, days) => {
    const { certificates, clock, look } = await open(chain, authorities);
    expect((certificates.expiresAtMs - Date.now()) / dayMs).toBeCloseTo(days, 1);
    expect((await look()).refused).toBeNull();
    clock.wallClock = () => Date.now() + days * dayMs;
    expect((await look()).refused).toBe('expired');
  });

  it.each([
    ['foreign', 'unknown_authority'],
    ['below', 'unknown_authority'],
    ['misnamed', 'wrong_name'],
    ['client', 'wrong_usage'],
    ['server', 'wrong_usage'],
    ['signer', 'wrong_usage'],
    ['ended', 'expired'],
  ])('"%s" is reported as %s, and replaces none that works', async (name, reason) => {
    const { look, warnings } = await open(name, 'ca');
    expect(await look()).toEqual({ shown: name, refused: reason, kept: null });
    expect(warnings.splice(0)).toHaveLength(1);
    install('good', 'ca');
    expect(await look()).toEqual({ shown: 'good', refused: null, kept: null });
    install(name, 'ca');
    await look();
    expect(await look()).toEqual({ shown: 'good', refused: null, kept: reason });
    expect(warnings).toEqual(['certificate_kept']);
  });

  it('one for servers only is not taken where members need it as clients', async () => {
    const { look } = await open('good', 'ca', [
      '--tls-members=true',
      '--tls-client-certificates=required',
    ]);
    install('server', 'ca');
    expect(await look()).toEqual({ shown: 'good', refused: null, kept: 'wrong_usage' });
  });

  it('an early one is taken when its time comes, and new authorities at once', async () => {
    const { certificates, look, clock } = await open('good', 'ca');
    const beforeMs = Date.now();
    clock.wallClock = () => beforeMs;
    do issue('early', 'brief');
    while (Date.parse(new X509Certificate(read('early.crt')).validFrom) <= beforeMs);
    install('early', 'ca brief');
    expect(await look()).toEqual({ shown: 'good', refused: null, kept: 'not_yet_valid' });
    expect(String(certificates.current.ca)).toContain(read('brief.crt'));
    clock.wallClock = Date.now;
    expect(await look()).toEqual({ shown: 'early', refused: null, kept: null });
  });

  it('the authority changes step by step, but does not go before its certificate', async () => {
    const { look } = await open('good', 'ca');
    for (const [shown, authorities, kept] of [
      ['good', 'brief', 'unknown_authority'],
      ['good', 'ca brief', null],
      ['foreign', 'ca brief', null],
      ['foreign', 'brief', null],
      ['good', 'ca', null],
    ] as const) {
      install(shown, authorities);
      expect(await look()).toEqual({ shown, refused: null, kept });
    }
  });

  it('without members, the authorities count only once they have signed for the node', async () => {
    const { look } = await open('foreign', 'ca', []);
    expect(await look()).toEqual({ shown: 'foreign', refused: null, kept: null });
    install('misnamed', 'ca');
    await look();
    install('foreign', 'ca');
    expect(await look()).toEqual({ shown: 'misnamed', refused: null, kept: 'unknown_authority' });
  });
});
