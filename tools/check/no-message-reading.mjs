// An ESLint rule against code that depends on the wording of a message. It knows a message only by its name.

const MESSAGE = '/^(message|summary|remedy)$/';
const SEARCH = '/^(startsWith|endsWith|includes|indexOf|match|matchAll|search|split)$/';

/** Matches a node whose child at this path is a message, also behind `?.`. */
const hasMessage = (path) =>
  `:matches([${path}.name=${MESSAGE}], [${path}.property.name=${MESSAGE}], [${path}.expression.property.name=${MESSAGE}])`;

/** Matches a text that is not empty, or a constant. */
const hasWords = (path) =>
  `:matches([${path}.raw=/^['"]../], [${path}.type="TemplateLiteral"], [${path}.name=/^[A-Z_]+$/])`;

const SELECTORS = [
  // Taking a message's lines does not depend on its words.
  `CallExpression[callee.property.name=${SEARCH}]${hasMessage('callee.object')}:not([arguments.0.value="\n"])`,
  `CallExpression[callee.property.name=/^(test|exec)$/]${hasMessage('arguments.0')}`,
  `BinaryExpression[operator=/^[!=]==$/]${hasMessage('left')}${hasWords('right')}`,
  `SwitchStatement${hasMessage('discriminant')}`,
];

export const noMessageReading = {
  meta: {
    schema: [],
    messages: {
      reads: 'Rewording a message must not change behavior: decide by a typed cause or a code.',
    },
  },
  create(context) {
    const report = (node) => context.report({ node, messageId: 'reads' });
    return Object.fromEntries(SELECTORS.map((selector) => [selector, report]));
  },
};
