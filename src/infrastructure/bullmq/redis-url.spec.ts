import { redisOptions } from './redis-url';

it.each([
  ['redis://cache', { host: 'cache', port: 6379, db: 0 }],
  ['redis://u:p%40,s@[::1]:7000/3', { host: '::1', port: 7000, db: 3, username: 'u', password: 'p@,s' }],
  ['rediss://cache/', { host: 'cache', port: 6379, db: 0, tls: { servername: 'cache' } }],
  [
    'rediss://127.0.0.1?servername=cache',
    { host: '127.0.0.1', port: 6379, db: 0, tls: { servername: 'cache' } },
  ],
  [
    'redis+sentinel://:p@a,b:1/main/2?sentinelPassword=s',
    {
      name: 'main',
      db: 2,
      password: 'p',
      sentinelPassword: 's',
      failoverDetector: true,
      sentinels: [
        { host: 'a', port: 26_379 },
        { host: 'b', port: 1 },
      ],
    },
  ],
])('reads %s', (url, options) => {
  expect(redisOptions(url)).toEqual(options);
});

it.each(['cache:6379', 'redis://:secret@a,b', 'redis://:secret@a/main', 'redis+sentinel://:secret@a'])(
  'refuses %s without quoting it',
  (url) => {
    expect(() => redisOptions(url)).toThrow(/^QUEUE_URL must be (?!.*secret)/);
  },
);
