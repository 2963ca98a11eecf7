import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readJks } from '../../../../src/platform/tls/jks.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const DER = Buffer.from('30030101ff', 'hex');
const number = (value: number) => Buffer.from(value.toString(16).padStart(8, '0'), 'hex');
const text = (value: string) => Buffer.concat([number(value.length).subarray(2), Buffer.from(value)]);
const certificate = Buffer.concat([text('X.509'), number(DER.length), DER]);
const entryHeader = (tag: number) => Buffer.concat([number(tag), text('alias'), Buffer.alloc(8)]);
/**
 * A minimal encrypted key entry: the OID of Java's key protection algorithm, followed by 40 zero bytes for the salt and
 * the digest. The key itself is empty.
 */
const key = (chain: number, parameters = '0500') => {
  const encryptedKey = Buffer.concat([
    Buffer.from(`2b060104012a02110101${parameters}0428`, 'hex'),
    Buffer.alloc(40),
  ]);
  return Buffer.concat([
    entryHeader(1),
    number(encryptedKey.length),
    encryptedKey,
    number(chain),
    ...Array(chain).fill(certificate),
  ]);
};
const trusted = Buffer.concat([entryHeader(2), certificate]);

/** Builds a JKS key store from the given entries, with `secret` as its password. */
function buildStore(entries: readonly Buffer[], secret = 'secret', version = 2): Buffer {
  const content = Buffer.concat([number(0xfeedfeed), number(version), number(entries.length), ...entries]);
  const utf16 = Buffer.from(secret, 'utf16le').swap16();
  const digest = createHash('sha1').update(utf16).update('Mighty Aphrodite').update(content).digest();
  return Buffer.concat([content, digest]);
}

describe('reading a JKS file', () => {
  it.each([
    ['one key with two certificates', [key(2)], [DER, DER], [DER, DER]],
    ['a key whose algorithm has no parameters', [key(1, '')], [DER], [DER]],
    ['a key between trusted certificates', [trusted, key(1), trusted], [DER, DER], [DER, DER, DER]],
    ['two keys', [key(1), key(1)], undefined, [DER, DER]],
    ['no key', [trusted], [], [DER]],
    ['no entries', [], [], []],
  ])(
    'the reader returns the certificates that a store contains (case: %s)',
    (_what, entries, chain, allCertificates) => {
      expect(readJks(buildStore(entries), 'secret')).toMatchObject({
        opens: true,
        chain,
        trusted: allCertificates,
      });
    },
  );

  it.each(['Secret', '', undefined])(
    'a store does not open with a wrong or missing password (password: %j)',
    (password) => {
      expect(readJks(buildStore([key(1)]), password)?.opens).toBe(false);
    },
  );

  it('a store does not open if one of its bytes was modified', () => {
    const store = buildStore([key(1), trusted]);
    store[20] = (store[20] ?? 0) ^ 1;
    expect(readJks(store, 'secret')?.opens).toBe(false);
  });
});

const hasKeytool = (() => {
  try {
    execFileSync('keytool', ['-help'], { stdio: 'ignore' });
    return true;
  } catch {
    process.stderr.write('SKIPPED: keytool is not installed, so no JKS file created by Java was tested\n');
    return false;
  }
})();

describe.skipIf(!hasKeytool)('reading a JKS file created by keytool', () => {
  it('the reader verifies the store password and the key password, and returns the certificate chain', () => {
    const store = join(createTempDirectory(), 'store.jks');
    const generateArgs =
      '-genkeypair -alias zk -keyalg EC -dname CN=zk -storetype JKS -storepass changeit -keypass changeit';
    execFileSync('keytool', [...generateArgs.split(' '), '-keystore', store], { stdio: 'ignore' });
    const bytes = readFileSync(store);
    expect(readJks(bytes, 'changeit')).toMatchObject({
      opens: true,
      opensKeys: true,
      chain: [expect.any(Buffer)],
    });
    expect(readJks(bytes, 'other')?.opens).toBe(false);
    const changePasswordArgs = '-keypasswd -alias zk -storepass changeit -keypass changeit -new different';
    execFileSync('keytool', [...changePasswordArgs.split(' '), '-keystore', store], { stdio: 'ignore' });
    expect(readJks(readFileSync(store), 'changeit')).toMatchObject({ opens: true, opensKeys: false });
  });
});
