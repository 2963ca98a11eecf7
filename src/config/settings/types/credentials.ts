import { hasControlChars } from '../../../util/escape.ts';
import { isValidUidOrGid } from '../../../util/user-ids.ts';
import type { SaslUser } from '../../../zookeeper/client-types.ts';
import { acceptValue, defineValueType, type ParseFailure, rejectValue, type ValueType } from '../setting.ts';

/** Matches a user name that is safe both in a JAAS option (`user_NAME`) and in an ACL (`sasl:NAME`). */
const USER_NAME_PATTERN = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;

const MIN_PASSWORD_LENGTH = 8;
const MIN_DISTINCT_PASSWORD_CHARACTERS = 5;

/** Matches the passwords that an attacker tries first, also with digits or punctuation around them. */
const COMMON_PASSWORD_PATTERN =
  /^[\W\d_]*(password|passw0rd|secret|changeme|change-?it|zookeeper|administrator|admin|kafka|default|letmein|qwertyui?o?p?|abcdefgh?i?j?)[\W\d_]*$/i;

/** The password requirements, as text that is appended to the description of each password setting. */
export const PASSWORD_RULES = `A password needs at least ${MIN_PASSWORD_LENGTH} characters, not counting the user name if the password contains it. It also needs at least ${MIN_DISTINCT_PASSWORD_CHARACTERS} different characters. It must not be a common word such as "changeme", or contain the sequence \${.`;

const PASSWORD_REMEDY = 'generate a random password, for example with: openssl rand -base64 24';
const USER_LINE_REMEDY =
  'write each line as user:password, with only letters, digits, dots, underscores and hyphens in the user name';

export const saslUserName: ValueType<string> = defineValueType(
  'a user name of 1 to 64 letters, digits, dots, underscores and hyphens that starts with a letter or digit',
  (text) => (USER_NAME_PATTERN.test(text) ? text : undefined),
);

export const superUserName: ValueType<string> = defineValueType(
  'a user name, or a Kerberos principal such as ops@EXAMPLE.COM',
  (text) => (/^[A-Za-z0-9][\w.$-]{0,63}(\/[\w.-]+)?(@[\w.-]+)?$/.test(text) ? text : undefined),
);

export const passwordType: ValueType<string> = {
  description: `a password of at least ${MIN_PASSWORD_LENGTH} characters`,
  parse(text) {
    const problem = findPasswordProblem(text);
    if (problem === undefined) return acceptValue(text);
    const failure = rejectValue(problem, PASSWORD_REMEDY);
    return isUsablePassword(text) ? { ...failure, weakValue: text } : failure;
  },
};

export const userListType: ValueType<readonly SaslUser[]> = {
  description: 'one user:password per line',
  format: (userList) => userList.map((user) => `${user.name}:${user.password}`).join('\n'),
  parse(text) {
    const userList: SaslUser[] = [];
    let firstFailure: ParseFailure | undefined;
    for (const [index, rawLine] of text.split('\n').entries()) {
      const line = rawLine.replace(/\r$/, '');
      if (line.trim() === '' || line.startsWith('#')) continue;
      const colonIndex = line.indexOf(':');
      const name = line.slice(0, colonIndex).trim();
      const userPassword = line.slice(colonIndex + 1);
      if (colonIndex < 0 || !USER_NAME_PATTERN.test(name))
        return rejectValue(
          `has no valid user name and colon at the start of line ${index + 1}`,
          USER_LINE_REMEDY,
        );
      if (userList.some((user) => user.name === name))
        return rejectValue(`lists the user ${name} twice`, 'keep one line for each user');
      const problem = findPasswordProblem(userPassword, name);
      if (problem !== undefined)
        firstFailure ??= rejectValue(
          `has a password for ${name} on line ${index + 1} that ${problem}`,
          PASSWORD_REMEDY,
        );
      userList.push({ name, password: userPassword });
    }
    if (userList.length === 0) return rejectValue('lists no users', USER_LINE_REMEDY);
    if (firstFailure === undefined) return acceptValue(userList);
    const areAllPasswordsUsable = userList.every((user) => isUsablePassword(user.password));
    return areAllPasswordsUsable ? { ...firstFailure, weakValue: userList } : firstFailure;
  },
};

/**
 * Explains why a password cannot be used at all, or returns undefined if it can. A password is unusable if it is empty
 * or has invisible characters. It is also unusable if it contains `${`, which Java expands in a JAAS file
 * (sun.security.provider.ConfigFile).
 */
function explainUnusablePassword(text: string): string | undefined {
  if (text === '' || hasControlChars(text) || text !== text.trim())
    return 'is empty, starts or ends with a space, or contains an invisible character such as a tab';
  return text.includes('${') ? 'contains ${, which Java would expand in the JAAS file' : undefined;
}

function isUsablePassword(text: string): boolean {
  return explainUnusablePassword(text) === undefined;
}

/**
 * Explains why a password is rejected, or returns undefined if it is acceptable. The result completes the sentence "the
 * password …", as in "is easy to guess", and never quotes the password.
 *
 * Weak passwords are rejected because one captured DIGEST-MD5 exchange allows an offline dictionary attack (RFC 6331).
 */
export function findPasswordProblem(text: string, userName = ''): string | undefined {
  const unusableReason = explainUnusablePassword(text);
  if (unusableReason !== undefined) return unusableReason;
  // An attacker knows the user name, so it adds nothing to the strength of the password.
  const withoutUserName = text.toLowerCase().replace(userName.toLowerCase(), '');
  if ([...withoutUserName].length < MIN_PASSWORD_LENGTH)
    return `has fewer than ${MIN_PASSWORD_LENGTH} characters, not counting the user name`;
  const isGuessable =
    new Set(text).size < MIN_DISTINCT_PASSWORD_CHARACTERS || COMMON_PASSWORD_PATTERN.test(text);
  return isGuessable ? 'is easy to guess' : undefined;
}

/** The sizes of SHA-1, SHA-256 and SHA-512 digests (DigestAuthenticationProvider.digestAlg). */
const DIGEST_SIZES_BYTES = [20, 32, 64];
const GENERATE_DIGEST_COMMAND =
  'printf "super:$(printf super:PASSWORD | openssl dgst -sha1 -binary | openssl base64)"';

export const superDigestType: ValueType<string> = {
  description: '"super:" followed by a Base64 digest',
  parse(text) {
    const [, digest = ''] = /^super:([A-Za-z0-9+/]+=*)$/.exec(text.trim()) ?? [];
    return DIGEST_SIZES_BYTES.includes(Buffer.from(digest, 'base64').length)
      ? acceptValue(text.trim())
      : rejectValue(
          'is not "super:" followed by a Base64 digest',
          `generate it with: ${GENERATE_DIGEST_COMMAND}`,
        );
  },
};

export const kerberosPrincipalType: ValueType<string> = defineValueType(
  'a Kerberos service principal such as zookeeper/_HOST@REALM',
  (text) => (/^[\w.-]+\/[\w.-]+(@[\w.-]+)?$/.test(text) ? text : undefined),
);

/**
 * The minimum length of ZK_PEER_KEY. The key is used for HMAC-SHA256, and RFC 2104 recommends a key that is at least as
 * long as the hash.
 */
const MIN_PEER_KEY_LENGTH = 32;

/**
 * A key needs this many different characters, so that a short word repeated several times is rejected. A random key of
 * 32 hexadecimal digits has fewer only about once in a million tries.
 */
const MIN_DISTINCT_KEY_CHARACTERS = 8;

/** ZK_PEER_KEY may hold two keys, because members need both the old and the new key during a rotation. */
const MAX_PEER_KEYS = 2;

/** Parses ZK_PEER_KEY, which has one key per line. Error messages never quote a key. */
export const peerKeysType: ValueType<readonly string[]> = {
  description: `a key of at least ${MIN_PEER_KEY_LENGTH} characters, or two keys on separate lines during a rotation`,
  format: (keys) => keys.join('\n'),
  parse(text) {
    const keys = text
      .split('\n')
      .map((key) => key.trim())
      .filter((key) => key !== '');
    const isStrongKey = (key: string) =>
      /^[!-~]+$/.test(key) &&
      key.length >= MIN_PEER_KEY_LENGTH &&
      new Set(key).size >= MIN_DISTINCT_KEY_CHARACTERS;
    return keys.every(isStrongKey) && keys.length <= MAX_PEER_KEYS && new Set(keys).size === keys.length
      ? acceptValue(keys)
      : rejectValue(
          `is not a random key of at least ${MIN_PEER_KEY_LENGTH} ASCII characters, or two such keys on separate lines`,
          'generate a key with: openssl rand -hex 32',
        );
  },
};

/** An operating system user, such as `zookeeper`, `1000` or `1000:1000`. */
export const systemUser: ValueType<string> = defineValueType('a user name, uid or uid:gid', (text) => {
  const uidAndGid = text.split(':');
  const isUserName = /^[A-Za-z_][A-Za-z0-9_.-]*\$?$/.test(text);
  return isUserName || (uidAndGid.length <= 2 && uidAndGid.every(isValidUidOrGid)) ? text : undefined;
});
