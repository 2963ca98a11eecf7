import { describe, expect, it } from 'vitest';
import { maskSecretValues } from '../../../../src/config/settings/mask.ts';
import { truncateForMessage } from '../../../../src/util/escape.ts';

describe('masking the values of Kubernetes Secrets in messages', () => {
  it.each([
    ['a whole value', '"a b=c" is too short', ['a b=c'], '"********" is too short'],
    ['one word of a value', 'cde is no port', ['a b=cde'], '******** is no port'],
    ['a number in a value', 'port 4711 is taken', ['http://me:x@host:4711/'], 'port ******** is taken'],
    ['a number without its unit', 'it takes 4711 s', ['4711s'], 'it takes ******** s'],
    ['several values', 'one or two', ['one', 'two'], '******** or ********'],
    ['a long value inside a word', 'has -Dxhunter2hunter2y', ['hunter2hunter2'], 'has -Dx********y'],
    [
      'a one-letter value in quotes',
      'the value "e" is not valid',
      ['e'],
      'the value "********" is not valid',
    ],
    ['a one-digit value that is the whole text', '1', ['1'], '********'],
    ['a short value with its key', 'remove snapCount=1', ['a=b\nsnapCount=1'], 'remove ********'],
    ['short lines that were escaped', '"ab\\ncd" is wrong', ['ab\ncd'], '"********\\n********" is wrong'],
  ])(
    'a Secret value, or a recognizable part of it, is replaced with asterisks (case: %s)',
    (_, text, secrets, expected) => {
      expect(maskSecretValues(text, secrets)).toBe(expected);
    },
  );

  it.each([
    ['the last digit of a value', 'server.1 needs 2 words', ['secret1', 'pw2']],
    ['the number of a key=value line', 'add one with maxUnavailable: 1', ['snapCount=1']],
    ['a one-letter value', 'add a PodDisruptionBudget for the pods', ['a', 'e']],
    ['a short value inside a longer word or number', 'the headless Service on port 21810', ['head', '2181']],
    ['digits in the middle of a password', 'raise it to 512Mi', ['xQ512zzTop']],
    ['a boolean', 'set publishNotReadyAddresses: true', ['sslQuorum=true']],
    ['common words of a passphrase', 'the pod is not ready', ['this is not the passphrase']],
  ])(
    'ordinary message text is not masked just because it also occurs in a Secret value (case: %s)',
    (_, text, secrets) => {
      expect(maskSecretValues(text, secrets)).toBe(text);
    },
  );

  it('a long Secret value is masked even if the message shows only its beginning', () => {
    const secret = 'k9Xw'.repeat(30);
    expect(maskSecretValues(`"${truncateForMessage(secret)}" is wrong`, [secret])).toBe(
      '"********…" is wrong',
    );
  });
});
