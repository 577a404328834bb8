// The rules of this repository that oxlint does not have.
import type { RuleTester } from 'oxlint/plugins-dev';

type Rule = Parameters<RuleTester['run']>[1];

/** Makes a rule that reports every node which matches the selector. */
const forbid = (selector: string, message: string): Rule => ({
  createOnce: (context) => ({ [selector]: (node) => context.report({ node, message }) }),
});

/** The formatter wraps code at 100 columns, but not comments. */
const commentWidth: Rule = {
  createOnce: (context) => ({
    Program() {
      const { sourceCode } = context;
      for (const { 0: line, index } of sourceCode.text.matchAll(/^(?= *(?:\/[/*]|\*)).{101,}/gmu)) {
        const end = index + line.length;
        const isComment = sourceCode.getAllComments().some((c) => c.start < end && end <= c.end);
        if (!isComment || /\w:\/\//.test(line)) continue;
        context.report({ node: { range: [index, end] }, message: 'Wrap comments at 100 columns.' });
      }
    },
  }),
};

export default {
  meta: { name: 'kiwi' },
  rules: {
    'comment-width': commentWidth,
    'no-skipped-tests': forbid(
      'MemberExpression[object.name=/^(describe|it|test)$/][property.name=/^(skip|only|todo)$/]',
      'Only `needs` of @kiwi/test-needs skips tests, so that each run lists them.',
    ),
    'no-spread-array-literal': forbid(
      'SpreadElement > ArrayExpression',
      'Write the elements in place. The spread of a literal only saves lines.',
    ),
    'no-spread-object-literal': forbid(
      'SpreadElement > ObjectExpression',
      'Write the properties in place. The spread of a literal only saves lines.',
    ),
    'one-variable-per-statement': forbid(
      // `:has` is slow, so it comes last.
      'ArrayExpression:matches([parent.id.type="ArrayPattern"], [parent.operator="="][parent.left.type="ArrayPattern"]):not(:has(> SpreadElement))',
      'Write one statement for each variable.',
    ),
  },
};
