// An ESLint rule against SQL and Prisma's queries. eslint.config.mjs leaves out the places where they belong.

const SQL = String.raw`/\b(SELECT|INSERT INTO|DELETE FROM|CREATE TABLE|UPDATE \w+ SET)\b/`;
const QUERY = String.raw`/^\$(query|execute)Raw|^(find(First|Unique|Many)|(create|update|delete)Many|upsert)(OrThrow|AndReturn)?$/`;

const SELECTORS = [
  `Literal[value=${SQL}]`,
  `TemplateElement[value.raw=${SQL}]`,
  `MemberExpression[property.name=${QUERY}]`,
  // Such as prisma.cluster.count, whose method has a name that other objects have too.
  'CallExpression > MemberExpression.callee > MemberExpression.object:matches([object.name="prisma"], [object.property.name="prisma"])',
];

export const sqlHasAHome = {
  meta: {
    schema: [],
    messages: {
      elsewhere:
        'A query belongs in a module\'s *.repository.ts, in src/infrastructure/prisma or in src/database. See "Where SQL belongs" in docs/architecture.md.',
    },
  },
  create(context) {
    const report = (node) => context.report({ node, messageId: 'elsewhere' });
    return Object.fromEntries(SELECTORS.map((selector) => [selector, report]));
  },
};
