import { PortChooser } from './choose-ports';

test('simulators on one host never choose the same port, even before it is bound', async () => {
  const choosers = Array.from({ length: 20 }, () => new PortChooser());
  const chosen = await Promise.all(
    choosers.flatMap((chooser) => Array.from({ length: 5 }, () => chooser.chooseForMachine())),
  );
  const ports = chosen.flatMap((one) => Object.values(one));
  choosers.forEach((chooser) => chooser.close());
  expect(new Set(ports).size).toBe(400);
});

test('simulators that each need several blocks of ports never choose the same port', async () => {
  const choosers = Array.from({ length: 8 }, () => new PortChooser());
  const chosen = await Promise.all(
    choosers.flatMap((chooser) => Array.from({ length: 180 }, () => chooser.chooseForMachine())),
  );
  choosers.forEach((chooser) => chooser.close());
  expect(new Set(chosen.flatMap((one) => Object.values(one))).size).toBe(8 * 180 * 4);
});

test('a restarted simulator keeps other simulators away from the ports of its saved machines', async () => {
  const stopped = new PortChooser();
  const saved = await stopped.chooseForMachine();
  const restarted = new PortChooser();
  stopped.close();
  await new Promise((resolve) => setImmediate(resolve));
  await restarted.reserve(saved);
  const block = saved.talos - (saved.talos % 250);
  const other = new PortChooser([
    { first: 16_000, last: block - 1 },
    { first: block + 250, last: 31_999 },
  ]);
  await expect(other.choose()).rejects.toThrow('no free ports');
  restarted.close();
  other.close();
});

test('ports that the installation reserves are never chosen', async () => {
  const reserved = Array.from({ length: 160 }, (_, index) => ({
    first: 16_000 + index * 100,
    last: 16_089 + index * 100,
  }));
  const chooser = new PortChooser(reserved);
  const chosen = await Promise.all(Array.from({ length: 10 }, () => chooser.chooseForMachine()));
  chooser.close();
  expect(chosen.flatMap((one) => Object.values(one)).filter((port) => port % 100 < 90)).toEqual([]);
});
