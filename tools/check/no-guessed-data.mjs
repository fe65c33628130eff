// An ESLint rule against values that stand in for data which the console has not read yet, or has failed to read.
// It follows constants within one file.

const QUERY_HOOKS = new Set(['useQuery', 'useInfiniteQuery']);
/** These give an empty list until their rows arrive. */
const PARTIAL_LISTS = new Set(['rowsSoFar', 'useAllRows']);

const isCallOf = (node, names) => node?.type === 'CallExpression' && names.has(node.callee.name);

/** `undefined`, `null` and the empty text claim nothing, and every other literal does. */
const isGuess = (node) =>
  (node.type === 'Literal' && node.value !== null && node.value !== '') ||
  ['ArrayExpression', 'ObjectExpression', 'TemplateLiteral'].includes(node.type);

export const noGuessedData = {
  meta: {
    schema: [],
    messages: {
      fallback:
        'This value stands in for data that has not arrived. Render it with <Known>, or keep it undefined. For a list of choices, use rowsSoFar.',
      partial:
        'This list is empty until it has loaded, so its length proves nothing. Use <Known> or <Listing>.',
    },
  },
  create(context) {
    function definitionOf(identifier) {
      for (let scope = context.sourceCode.getScope(identifier); scope !== null; scope = scope.upper) {
        const definition = scope.set.get(identifier.name)?.defs[0];
        if (definition !== undefined) {
          return definition.node.type === 'VariableDeclarator' ? definition : undefined;
        }
      }
      return undefined;
    }

    /** Says whether an expression is a `query`, or comes from its `data` or from a `partial` list. */
    function originOf(node) {
      if (isCallOf(node, QUERY_HOOKS) || isCallOf(node, PARTIAL_LISTS)) {
        return QUERY_HOOKS.has(node.callee.name) ? 'query' : 'partial';
      }
      switch (node?.type) {
        case 'ChainExpression':
          return originOf(node.expression);
        case 'CallExpression':
          return originOf(node.callee);
        case 'MemberExpression':
          return originOfField(originOf(node.object), node.property.name);
        case 'LogicalExpression':
          return node.operator === '&&' ? originOf(node.left) : undefined;
        case 'Identifier':
          return originOfVariable(definitionOf(node));
        default:
          return undefined;
      }
    }

    function originOfField(origin, name) {
      if (origin !== 'query') {
        return origin;
      }
      return name === 'data' ? 'data' : undefined;
    }

    function originOfVariable(definition) {
      const origin = definition && originOf(definition.node.init);
      const { parent } = definition?.name ?? {};
      return parent?.type === 'Property' ? originOfField(origin, parent.key.name) : origin;
    }

    /** Whether an expression is undefined while the data is. A field behind a plain `.` is not, as the types have shown. */
    function mayBeUnread(node) {
      if (originOf(node) !== 'data') {
        return false;
      }
      switch (node.type) {
        case 'Identifier': {
          const { name, node: declarator } = definitionOf(node);
          return (
            originOf(declarator.init) === 'query' || (declarator.id === name && mayBeUnread(declarator.init))
          );
        }
        case 'ChainExpression':
          return skipsOnUnread(node.expression);
        case 'MemberExpression':
          return originOf(node.object) === 'query';
        default:
          return node.type === 'LogicalExpression' && mayBeUnread(node.left);
      }
    }

    function skipsOnUnread(link) {
      const before = link.object ?? link.callee;
      return before !== undefined && ((link.optional && mayBeUnread(before)) || skipsOnUnread(before));
    }

    return {
      'LogicalExpression[operator!="&&"]'(node) {
        if (isGuess(node.right) && mayBeUnread(node.left)) {
          context.report({ node, messageId: 'fallback' });
        }
      },
      'VariableDeclarator > ObjectPattern > Property[key.name="data"] > AssignmentPattern'(node) {
        if (originOf(node.parent.parent.parent.init) === 'query') {
          context.report({ node, messageId: 'fallback' });
        }
      },
      'MemberExpression[property.name="length"]'(node) {
        if (originOf(node.object) === 'partial') {
          context.report({ node, messageId: 'partial' });
        }
      },
    };
  },
};
