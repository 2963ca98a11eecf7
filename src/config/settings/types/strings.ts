import { hasControlChars } from '../../../util/escape.ts';
import { FOUR_LETTER_WORDS } from '../../../zookeeper/four-letter/query-result.ts';
import { defineListType, defineValueType, rejectValue, type ValueType } from '../setting.ts';

/** Defines an enumeration type. Values are matched case-insensitively. */
export function oneOf<const Choice extends string>(choices: readonly Choice[]): ValueType<Choice> {
  return defineValueType(`one of ${choices.join(', ')}`, (text) =>
    choices.find((choice) => choice.toLowerCase() === text.toLowerCase()),
  );
}

const TRUE_VALUES = ['true', 'yes', 'on', '1'];
const FALSE_VALUES = ['false', 'no', 'off', '0'];

export const booleanType: ValueType<boolean> = defineValueType('true or false', (text) => {
  const value = text.toLowerCase();
  return TRUE_VALUES.includes(value) || (FALSE_VALUES.includes(value) ? false : undefined);
});

/**
 * Parses an absolute path. Repeated and trailing slashes are removed, as java.io.File does, so that paths can be
 * compared as strings.
 */
export const absolutePath: ValueType<string> = defineValueType('an absolute path', (text) =>
  text.startsWith('/') && !hasControlChars(text)
    ? text.replace(/\/{2,}/g, '/').replace(/(?<=.)\/$/, '')
    : undefined,
);

/**
 * Matches shared system directories such as /etc and /var/lib, and everything under /proc and /sys. Other
 * subdirectories, such as /var/lib/zookeeper, do not match.
 */
const SYSTEM_DIRECTORY_PATTERN =
  /^\/(?:(?:s?bin|lib(?:32|64|x32)?|boot|dev|etc|home|proc|root|run|sys|usr|var)?|(?:proc|sys)\/.*|usr\/(?:s?bin|games|include|lib(?:32|64|x32|exec)?|local|share|src)|usr\/local\/(?:s?bin|etc|lib|share)|var\/(?:backups|cache|lib|local|lock|log|mail|opt|run|spool|tmp)|etc\/(?:ssl|ssl\/certs|pki))$/;

/**
 * Parses the path of a directory that only ZooKeeper uses. System directories are rejected, because a container that
 * starts as root changes the owner of the directory and of everything in it.
 */
export const dedicatedDirectory: ValueType<string> = {
  description: 'an absolute path that is not a system directory',
  parse(text) {
    const parsedPath = absolutePath.parse(text);
    if (!parsedPath.ok || !SYSTEM_DIRECTORY_PATTERN.test(resolveDotSegments(parsedPath.value)))
      return parsedPath;
    return rejectValue(
      'is a system directory, which ZooKeeper must not own',
      'use a dedicated directory, for example on a mounted volume',
    );
  },
};

/** Resolves `.`, `..` and repeated slashes in an absolute path, without following symbolic links. */
export function resolveDotSegments(path: string): string {
  const segments: string[] = [];
  for (const segment of path.split('/')) {
    if (segment === '..') segments.pop();
    else if (segment !== '' && segment !== '.') segments.push(segment);
  }
  return `/${segments.join('/')}`;
}

export const singleLineText: ValueType<string> = defineValueType('a single line of text', (text) =>
  hasControlChars(text) ? undefined : text,
);

/** JVM flags. They are split on whitespace, as a shell splits an unquoted variable. */
export const jvmFlags: ValueType<readonly string[]> = defineValueType(
  'JVM flags separated by spaces',
  (text) => text.split(/\s+/).filter((flag) => flag !== ''),
  (flags) => flags.join(' '),
);

export const fourLetterWords: ValueType<readonly string[]> = defineListType(
  `four-letter commands (${FOUR_LETTER_WORDS.join(', ')}), or * for all`,
  (text) => ['*', ...FOUR_LETTER_WORDS].find((command) => command === text),
);
