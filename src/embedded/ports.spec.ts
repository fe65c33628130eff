import { isBlockedPort } from '../domain/shared/blocked-ports';
import { readPorts } from './ports';

const portsAt = (base: number) => readPorts({ QUORATE_PORT: String(base) });

test('a base whose gRPC or TLS ports are blocked for fetch keeps every port', () => {
  expect(portsAt(10_079)).toMatchObject({ http: 10_079, providers: 10_080, simulator: 10_082 });
});

test('a simulator whose port is blocked for fetch moves behind the other ports', () => {
  expect(portsAt(10_077)).toMatchObject({ discovery: 10_081, dialer: 10_084, simulator: 10_085 });
});

test('every accepted base gives the simulator a port of its own that fetch reaches', () => {
  const bases = Array.from({ length: 11_000 }, (_, index) => index + 1).filter(
    (base) => !isBlockedPort(base),
  );
  const failing = bases.filter((base) => {
    const { simulator, ...others } = portsAt(base);
    return isBlockedPort(simulator) || Object.values(others).includes(simulator);
  });
  expect(failing).toEqual([]);
});
