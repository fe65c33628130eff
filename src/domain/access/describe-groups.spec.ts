import { describeClaims } from './describe-groups';

test.each([
  [[], 'corp sent an empty list of groups'],
  [['dev'], 'corp sent 1 group: dev'],
  [
    ['/a', '/a/b'],
    'corp sent 2 groups as paths, and a role must name the whole path with its leading slash: /a, /a/b',
  ],
  ['a b c d e f g h i j k l'.split(' '), 'corp sent 12 groups: a, b, c, d, e, f, g, h, i, j and 2 more'],
  [['a\u001b[2J\nb', 'x'.repeat(61)], `corp sent 2 groups: a?[2J?b, ${'x'.repeat(60)}...`],
])('the groups %j are described as: %s', (groups, expected) => {
  expect(describeClaims({ issuer: 'corp', groups, groupsClaim: 'groups' })).toBe(expected);
});
