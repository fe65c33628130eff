// An ESLint rule like max-lines that does not count type declarations, so that a type can stay with the code that owns it.

const TYPE_DECLARATIONS =
  'TSInterfaceDeclaration, TSTypeAliasDeclaration, ImportDeclaration[importKind="type"]';

export const maxCodeLines = {
  meta: {
    schema: [{ type: 'integer' }],
    messages: {
      tooLong: 'This file has {{count}} lines besides its types, and may have {{max}}. Split it by topic.',
    },
  },
  create(context) {
    const { sourceCode } = context;
    const [max] = context.options;
    const typeLines = new Set();
    return {
      [TYPE_DECLARATIONS](node) {
        const statement = node.parent.type === 'ExportNamedDeclaration' ? node.parent : node;
        // The declaration's comments, and the empty line before them, belong to it.
        const first = (sourceCode.getTokenBefore(statement)?.loc.end.line ?? 0) + 1;
        for (let line = first; line <= statement.loc.end.line; line += 1) {
          typeLines.add(line);
        }
      },
      'Program:exit'() {
        const count = sourceCode.text.trimEnd().split('\n').length - typeLines.size;
        if (count > max) {
          context.report({ loc: { line: 1, column: 0 }, messageId: 'tooLong', data: { count, max } });
        }
      },
    };
  },
};
