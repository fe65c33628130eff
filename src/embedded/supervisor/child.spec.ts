import { formatLogLine } from './child';

test.each([{ err: { message: 'the token is revoked' } }, { reason: 'the token is revoked' }])(
  'an error on the terminal includes the cause %j',
  (cause) => {
    const line = JSON.stringify({ level: 50, msg: 'cannot register', ...cause });
    expect(formatLogLine(line)).toBe('error cannot register (the token is revoked)');
  },
);
