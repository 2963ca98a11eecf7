import { Composer, CST, Lexer, LineCounter, Parser, type YAMLError } from 'yaml';
import type { YamlValue } from './yaml-value.ts';

// The limits for one document. The yaml package needs up to 500 bytes of memory per token, searches all anchors and
// aliases to resolve each alias, and recurses once per level.
const MAX_TOKENS = 1_000_000;
const MAX_REFERENCES = 10_000;
const MAX_DEPTH = 500;

/** The YAML may be valid, but would take too much time or memory to read. */
export class YamlLimitError extends Error {}

/**
 * Parses the documents of a YAML file in one pass, and throws at the first that is invalid or exceeds a limit. It
 * accepts two syntax errors that kubectl and Docker Compose tolerate:
 * - a quoted string whose continuation lines are not indented enough
 * - an unquoted `-` in a flow sequence, as in `[wget, -O, -, URL]`
 */
export function* readYamlDocuments(text: string, version: '1.1' | '1.2'): Generator<YamlValue> {
  // Rewrite two constructs that the yaml package does not support. These are the extra line break characters of YAML
  // 1.1 (see "Line Break Characters" in its specification), and the !!merge tag that yq writes.
  const source = text.replaceAll(/\r(?!\n)|[\u0085\u2028\u2029]/g, '\n').replaceAll('!!merge <<:', '<<:');
  const lines = new LineCounter();
  const composer = new Composer({
    version,
    strict: false,
    merge: true,
    logLevel: 'error',
    stringKeys: true,
    uniqueKeys: false,
  });
  for (const document of composer.compose(parseWithinLimits(source, lines))) {
    const [error] = document.errors;
    if (error !== undefined) throw new Error(formatYamlError(error, lines));
    yield document.toJS({ maxAliasCount: MAX_REFERENCES }) as YamlValue;
  }
}

/** Yields the syntax tree of each document. The limits are checked while a tree grows, so a refusal is quick. */
function* parseWithinLimits(source: string, lines: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  let [tokenCount, referenceCount, tokensToSkip, previousToken] = [0, 0, 0, ''];
  for (const token of createTolerantLexer().lex(source)) {
    // The lexer announces each unquoted scalar with a marker, which is not part of the source.
    const type = previousToken === CST.SCALAR ? 'text' : CST.tokenType(token);
    previousToken = token;
    if (type === 'doc-start' || type === 'doc-end') [tokenCount, referenceCount] = [0, 0];
    if (type !== 'scalar' && ++tokenCount > MAX_TOKENS)
      throw new YamlLimitError('a document has more than 1,000,000 YAML tokens');
    if ((type === 'anchor' || type === 'alias') && ++referenceCount > MAX_REFERENCES)
      throw new YamlLimitError('a document has more than 10,000 anchors and aliases');
    if (parser.stack.length > MAX_DEPTH) throw new YamlLimitError('the document is nested too deeply');
    if (type === 'seq-item-ind' && /[,\]}]/.test(source.charAt(parser.offset + 1))) {
      yield* parser.next(CST.SCALAR);
      yield* parser.next(token);
      // Before a comma, the lexer adds an empty scalar (a marker and its text) as the content of the supposed item.
      tokensToSkip = source[parser.offset] === ',' ? 2 : 0;
    } else if (tokensToSkip > 0) tokensToSkip--;
    else yield* parser.next(token);
  }
  yield* parser.end();
}

/** The private members of the yaml package's Lexer that decide where a quoted string ends. */
interface LexerInternals {
  indentNext: number;
  parseQuotedScalar(): Generator<string, unknown>;
}

/** Creates a lexer that ignores the indentation within quotes. The yaml package has no option for that. */
function createTolerantLexer(): Lexer {
  const lexer = new Lexer();
  const internals = lexer as unknown as LexerInternals;
  const parseQuotedScalar = internals.parseQuotedScalar.bind(lexer);
  internals.parseQuotedScalar = function* () {
    const { indentNext } = internals;
    internals.indentNext = 0;
    const nextState = yield* parseQuotedScalar();
    internals.indentNext = indentNext;
    return nextState;
  };
  return lexer;
}

function formatYamlError({ message, pos: [offset] }: YAMLError, lines: LineCounter): string {
  const { line, col } = lines.linePos(offset);
  const description = message.startsWith('With stringKeys')
    ? 'a mapping is used where a string is expected, as in an unrendered {{ }} template'
    : message;
  return `line ${line}, column ${col}: ${description}`;
}
