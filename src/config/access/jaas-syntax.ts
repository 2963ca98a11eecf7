/** Parses a JAAS file by the rules of sun.security.provider.ConfigFile and its StreamTokenizer. */

export interface LoginModule {
  readonly className: string;
  readonly options: ReadonlyMap<string, string>;
}

export type JaasSections = ReadonlyMap<string, readonly LoginModule[]>;

/** A `problem` never quotes the file, because any part of a broken file may be a password. */
export type ParsedJaas = { readonly sections: JaasSections } | { readonly problem: string };

interface Token {
  /** `text` for a word or a string in double quotes. Otherwise the first character, or `end`. */
  readonly kind: string;
  readonly value: string;
  readonly offset: number;
}

const TOKEN_PATTERN = new RegExp(
  [
    // Even a single slash starts a comment, which is why paths and principals need quotes.
    String.raw`(?<ignored>[\0- ]+|/\*[^]*?(?:\*/|$)|/[^]?[^\r\n]*)`,
    String.raw`(?<word>[A-Za-z$_*\xa0-\uffff][\w$*.\xa0-\uffff-]*)`,
    // A string also ends at the end of its line.
    String.raw`(?<quote>["'])(?<quoted>(?:\\[^]|(?!\k<quote>)[^\r\n])*)\k<quote>?`,
    String.raw`-?(?:\d+\.?\d*|\.\d*)`,
    '[^]',
  ].join('|'),
  'g',
);

function* tokenize(text: string): Generator<Token, undefined> {
  for (const { 0: match, index: offset, groups: { ignored, word, quote, quoted } = {} } of text.matchAll(
    TOKEN_PATTERN,
  )) {
    if (ignored !== undefined) continue;
    const kind = word !== undefined || quote === '"' ? 'text' : match.charAt(0);
    yield { kind, value: word ?? quoted?.replaceAll(/\\([^abfnrtv0-7])/g, '$1') ?? '', offset };
  }
}

/** `isPropertySet` says whether Java can expand a `${name}` in a value. */
export function parseJaas(text: string, isPropertySet: (name: string) => boolean): ParsedJaas {
  const tokens = tokenize(text);
  const readToken = (): Token =>
    tokens.next().value ?? { kind: 'end', value: '', offset: text.trimEnd().length };
  let next = readToken();
  const isAt = (kind: string) => next.kind === kind;
  const fail = (problem: string, { offset }: Token): never => {
    throw new SyntaxError(`line ${text.slice(0, offset).split(/\r\n?|\n/).length}: ${problem}`);
  };
  const take = (kind: string, expected = `"${kind}"`): Token => {
    const token = next;
    if (!isAt(kind)) fail(isAt('#') ? 'a comment must start with //' : `expected ${expected}`, token);
    next = readToken();
    return token;
  };

  const readModule = (): LoginModule => {
    const className = take('text', 'a login module or "}"').value;
    const flag = take(
      'text',
      '"required" after the login module (only its last option ends with a semicolon)',
    );
    if (!/^(required|requisite|sufficient|optional)$/i.test(flag.value))
      fail('expected "required" after the login module', flag);
    const options = new Map<string, string>();
    while (!isAt(';')) {
      const name = take('text', 'a semicolon after the last option, and values in double quotes');
      take('=', '"=" after the name of an option');
      const value = take('text', 'a value in double quotes');
      for (const [, property] of value.value.matchAll(/\$\{\{.*?(?:\}\}|$)|\$\{([^}]*)\}/gs))
        if (property !== undefined && property !== '/' && !isPropertySet(property))
          fail('a value refers to a system property that is not set (Java does not expand variables)', value);
      options.set(name.value, value.value);
    }
    take(';');
    return { className, options };
  };

  const sections = new Map<string, LoginModule[]>();
  try {
    while (!isAt('end')) {
      const name = take(next.kind);
      if (name.kind === '#' && !isAt('{')) fail('a comment must start with //', name);
      take('{', '"{" after the name of a section');
      const modules: LoginModule[] = [];
      while (!isAt('}')) modules.push(readModule());
      take('}');
      take(';', 'a semicolon after "}"');
      if (sections.has(name.value)) fail('an earlier section has the same name', name);
      sections.set(name.value, modules);
    }
  } catch (error) {
    if (error instanceof SyntaxError) return { problem: error.message };
    throw error;
  }
  return { sections };
}
