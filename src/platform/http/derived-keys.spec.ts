import { DerivedKeys } from './derived-keys';

const keys = new DerivedKeys('0'.repeat(64));

it.each(['', 'text'])('the sealed text %j opens whole, and is refused when cut at any byte', (text) => {
  const sealed = keys.seal('login', text);
  expect(keys.open('login', sealed)).toBe(text);
  const bytes = Buffer.from(sealed, 'base64url');
  for (let length = 0; length < bytes.length; length += 1) {
    expect(() => keys.open('login', bytes.subarray(0, length).toString('base64url'))).toThrow();
  }
});
