import { describe, expect, it } from '@jest/globals';
import { parseConfig } from '../index.ts';
import { environmentNameOf, settingsByFlag } from '../schema/names.ts';
import { settings } from '../schema/settings.ts';
import { tomlLiteral } from '../schema/literals.ts';

type Environment = Readonly<Record<string, string>>;

const parse = (env: Environment) => parseConfig({ env, argv: [] });

/**
 * The variables that Kubernetes adds to each container of a namespace for a Service with one port,
 * as its documentation lists them.
 */
function serviceLinks(service: string, port: number): Environment {
  const name = service.toUpperCase().replaceAll('-', '_');
  const address = `tcp://10.0.0.11:${port}`;
  return {
    [`${name}_SERVICE_HOST`]: '10.0.0.11',
    [`${name}_SERVICE_PORT`]: String(port),
    [`${name}_SERVICE_PORT_REDIS`]: String(port),
    [`${name}_PORT`]: address,
    [`${name}_PORT_${port}_TCP`]: address,
    [`${name}_PORT_${port}_TCP_PROTO`]: 'tcp',
    [`${name}_PORT_${port}_TCP_PORT`]: String(port),
    [`${name}_PORT_${port}_TCP_ADDR`]: '10.0.0.11',
  };
}

describe('The defaults of an image', () => {
  const image = { KIWI_DEFAULT_BINDING: '0.0.0.0', KIWI_DEFAULT_DATA_DIR: '/data' };
  const placesOf = ({ server, cluster }: ReturnType<typeof parse>) => [
    server.binding,
    cluster.dataDir,
  ];

  it('apply if nothing else is given', () => {
    expect(placesOf(parse(image))).toEqual(['0.0.0.0', '/data']);
  });

  it.each([
    '[server]\nbinding = "127.0.0.1"\n[cluster]\ndata_dir = "/var/lib/kiwi"',
    'bind 127.0.0.1\ndir /var/lib/kiwi',
  ])('give way to the file %j', (text) => {
    const configuration = parseConfig({ env: image, argv: [], file: { name: 'kiwi.conf', text } });
    expect(placesOf(configuration)).toEqual(['127.0.0.1', '/var/lib/kiwi']);
  });

  it.each([
    ['KIWI_BINDING', 'KIWI_DATA_DIR'],
    ['KIWI_SERVER_BINDING', 'KIWI_CLUSTER_DATA_DIR'],
    ['KIWI_BIND', 'KIWI_DIR'],
  ])('give way to %s and %s', (binding, directory) => {
    const env = { [binding]: '::', [directory]: '/mnt', ...image };
    expect(placesOf(parse(env))).toEqual(['::', '/mnt']);
  });

  it.each([
    ['KIWI_DEFAULT_BINDNG', '::', 'KIWI_DEFAULT_BINDNG: KIWI_DEFAULT_ must be followed by'],
    ['KIWI_DEFAULT_PORT', 'x', 'KIWI_DEFAULT_PORT: server.port'],
  ])('are checked, as for %s=%s', (name, value, fault) => {
    expect(() => parse({ [name]: value })).toThrow(fault);
  });
});

describe('The environment', () => {
  it('sets a password, a port, a data directory and a node id by their short names', () => {
    const env = {
      KIWI_REQUIREPASS: 'x',
      KIWI_PORT: '7400',
      KIWI_DATA_DIR: '/d',
      KIWI_NODE_ID: '3',
    };
    const { server, cluster } = parse(env);
    expect(server).toMatchObject({ requirepass: 'x', port: 7400 });
    expect(cluster).toMatchObject({ dataDir: '/d', nodeId: 3 });
  });

  it('knows every flag of every setting', () => {
    for (const [flag, setting] of settingsByFlag) {
      const text = Array.isArray(setting.default) ? '' : String(setting.default);
      if (text === '') continue;
      const label = environmentNameOf(flag);
      const found = parse({ [label]: text }).settings.find(({ origin }) => origin.label === label);
      expect(found?.path).toBe(`${setting.section}.${setting.key}`);
      expect(tomlLiteral(found?.value ?? '')).toBe(tomlLiteral(setting.default));
    }
    expect(settingsByFlag.size).toBeGreaterThan(settings.length);
  });

  it.each([
    ['KIWI_REQUIREPAS', /did you mean KIWI_REQUIREPASS\?$/],
    ['KIWI_PASSWORD', /did you mean KIWI_REQUIREPASS\?$/],
    ['kiwi_requirepass', /did you mean KIWI_REQUIREPASS\?$/],
    ['KIWI_HOST', /did you mean KIWI_BINDING\?$/],
    ['KIWI_MEMBERS', /did you mean KIWI_CLUSTER_MEMBERS\?$/],
    ['KIWI_CONFG', /did you mean KIWI_CONFIG\?$/],
    ['KIWI_GREETING', /must be a setting \(--help lists them\)$/],
  ])('is refused with the unknown name %s', (name, message) => {
    expect(() => parse({ [name]: 'x' })).toThrow(message);
    expect(() => parse({ [name]: 'x' })).toThrow(`${name}: unknown environment variable;`);
    expect(() => parse({ [name]: '' })).not.toThrow();
  });

  it('is refused if two names give a setting different values', () => {
    expect(() => parse({ KIWI_PORT: '1', KIWI_SERVER_PORT: '2' })).toThrow(
      'KIWI_SERVER_PORT: differs from KIWI_PORT, which is the same setting',
    );
    expect(parse({ KIWI_PORT: '1', KIWI_SERVER_PORT: '1' }).server.port).toBe(1);
  });

  it.each(['kiwi', 'kiwi-server', 'kiwi-server-admin', 'kiwi-cluster-announce', 'kiwi-1'])(
    'is not confused by a Kubernetes Service called %s',
    (service) => {
      const plain = parse({});
      expect(parse(serviceLinks(service, 7379))).toEqual(plain);
      const own = parse({ ...serviceLinks(service, 7379), KIWI_REQUIREPASS: 'x' });
      expect(own.server).toEqual({ ...plain.server, requirepass: 'x' });
    },
  );

  it('ignores variables that Docker sets for linked containers, and those for clients and images', () => {
    const link = { KIWI_PORT: 'tcp://172.17.0.2:7379', KIWI_NAME: '/app/kiwi', KIWI_ENV_PATH: '/' };
    const others = { KIWI_URL: 'redis://kiwi:7379', KIWI_VERSION: '0.1.0', HOME: '/root' };
    expect(parse({ ...link, ...others })).toEqual(parse({}));
  });
});
