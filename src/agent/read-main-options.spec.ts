import { checkFactoryPort, readMainOptions } from './read-main-options';

const env = {
  AGENT_ENDPOINT: 'localhost:8443',
  AGENT_CA_FILE: '/ca.pem',
  AGENT_JOIN_TOKEN: 'secret-token',
  AGENT_NAME: 'lab-1',
  AGENT_STATE_DIR: '/state',
  AGENT_SITE: 'lab',
  SIMULATOR_URL: 'http://127.0.0.1:9000',
  SIMULATOR_TOKEN: 'secret-too',
};

const { SIMULATOR_URL: _url, SIMULATOR_TOKEN: _token, ...withoutSimulator } = env;
const onLibvirt = { ...withoutSimulator, AGENT_PROVIDER: 'libvirt' };

describe(readMainOptions.name, () => {
  it('uses defaults for unset optional settings', () => {
    expect(readMainOptions(env)).toMatchObject({
      provider: { kind: 'simulated' },
      maxInFlight: 10,
      logLevel: 'info',
    });
    expect(readMainOptions(onLibvirt).provider).toEqual({
      kind: 'libvirt',
      uri: 'qemu:///system',
      network: 'default',
      directory: '/var/lib/libvirt/images',
      memoryReserve: [],
      imageFactory: 'https://factory.talos.dev',
    });
  });

  it('reports the missing settings of the chosen provider', () => {
    expect(() => readMainOptions(withoutSimulator)).toThrow(
      ['SIMULATOR_URL is not set', 'SIMULATOR_TOKEN is not set'].join('\n  '),
    );
  });

  it.each([
    ['AGENT_SITE', 'My Lab', 'lower-case letters, digits and hyphens'],
    ['LIBVIRT_MEMORY_RESERVE', '16', 'an amount such as 10% or 16GiB'],
    ['LIBVIRT_IMAGES_DIR', 'images', 'an absolute path'],
    ['IMAGE_FACTORY_URL', 'http://factory.example.com', 'an https:// URL or a loopback http:// URL'],
  ])('refuses %s=%s: it must be %s', (key, value, expected) => {
    expect(() => readMainOptions({ ...onLibvirt, [key]: value })).toThrow(`${key} must be ${expected}`);
  });

  it('refuses a SIMULATOR_URL whose port fetch cannot reach', () => {
    expect(() => readMainOptions({ ...env, SIMULATOR_URL: 'http://127.0.0.1:6679' })).toThrow(
      /SIMULATOR_URL names port 6679, .*use another port/,
    );
  });

  it('accepts an Image Factory whose port fetch cannot reach, and warns only if the agent calls it', () => {
    const imageFactory = 'https://factory.test:10080';
    const { provider } = readMainOptions({ ...onLibvirt, IMAGE_FACTORY_URL: imageFactory });
    expect(checkFactoryPort(provider)).toContain('IMAGE_FACTORY_URL names port 10080');
    expect(checkFactoryPort({ kind: 'omni', command: [], templateFile: '', imageFactory })).toContain(
      '10080',
    );
    expect(checkFactoryPort(readMainOptions(onLibvirt).provider)).toBeUndefined();
    expect(
      checkFactoryPort(readMainOptions({ ...env, IMAGE_FACTORY_URL: imageFactory }).provider),
    ).toBeUndefined();
  });

  it('reads the CA from a file, or downloads it', () => {
    const { AGENT_CA_FILE: caFile, ...rest } = env;
    const caUrl = 'http://api:8080/api/v1/provider-ca';
    expect(readMainOptions(env)).toMatchObject({ caFile });
    expect(readMainOptions({ ...rest, AGENT_CA_URL: caUrl })).toMatchObject({
      caUrl,
      caFile: '/state/provider-ca.pem',
    });
    expect(() => readMainOptions(rest)).toThrow('set AGENT_CA_FILE, or AGENT_CA_URL');
    expect(() => readMainOptions({ ...env, AGENT_CA_URL: caUrl })).toThrow('and not both');
  });

  it('names all problems at once, without the values', () => {
    const wrong = {
      ...env,
      AGENT_ENDPOINT: 'https://localhost',
      AGENT_NAME: '',
      AGENT_MAX_IN_FLIGHT: '0',
      AGENT_PROVIDER: 'moon',
    };
    expect(() => readMainOptions(wrong)).toThrow(
      [
        'the agent cannot start:',
        '  AGENT_PROVIDER must be simulated or proxmox, or the experimental kubevirt, libvirt or omni',
        '  AGENT_MAX_IN_FLIGHT must be a whole number from 1 to 1000',
        '  AGENT_ENDPOINT must be host:port',
        '  AGENT_NAME is not set',
      ].join('\n'),
    );
  });
});
