import { describeGroups } from './describe-groups';

test.each([
  [[], 'roles', 'corp sent no "roles" claim: you are in no group, or its client is not set up to send them'],
  [[], 'email', 'corp sent no verified email address'],
  [[], undefined, 'corp sent an empty list of groups'],
  [['dev'], undefined, 'corp sent 1 group: dev'],
  [
    ['/a', '/a/b'],
    undefined,
    'corp sent 2 groups as paths, and a role must name the whole path with its leading slash: /a, /a/b',
  ],
  [
    'a b c d e f g h i j k l'.split(' '),
    undefined,
    'corp sent 12 groups: a, b, c, d, e, f, g, h, i, j and 2 more',
  ],
  [['a\u001b[2J\nb', 'x'.repeat(61)], undefined, `corp sent 2 groups: a?[2J?b, ${'x'.repeat(60)}...`],
])('the groups %j with the missing claim %s are described as: %s', (groups, missingClaim, expected) => {
  expect(describeGroups({ issuer: 'corp', groups }, missingClaim)).toBe(expected);
});
