import { createHash } from 'node:crypto';

const JKS_MAGIC = 0xfeedfeed;
const DIGEST_BYTES = 20;
const TRUSTED_CERTIFICATE_TAG = 2;
/**
 * A constant that Java hashes together with the password and the content of a JKS file to compute its
 * integrity digest (sun.security.provider.JavaKeyStore).
 */
const JKS_DIGEST_SALT = 'Mighty Aphrodite';

/**
 * Builds a JKS trust store with an empty password from DER certificates, each under its own alias. A PEM
 * trust store would not work during CA renewal, when the old and the new CA have the same subject. From a PEM
 * file, ZooKeeper keeps only one certificate per subject (PemReader.loadTrustStore).
 */
export function buildJksTrustStore(certificates: readonly Uint8Array[]): Buffer {
  const encodeInt = (value: number) => Buffer.of(value >>> 24, value >>> 16, value >>> 8, value);
  const encodeUtf = (value: string) =>
    Buffer.concat([Buffer.of(value.length >>> 8, value.length), Buffer.from(value)]);
  const entries = certificates.flatMap((certificate, index) => [
    encodeInt(TRUSTED_CERTIFICATE_TAG),
    encodeUtf(`authority ${index + 1}`),
    // The entry's creation date, which is not used. It is always zero, so that the same certificates produce
    // the same file.
    Buffer.alloc(8),
    encodeUtf('X.509'),
    encodeInt(certificate.length),
    certificate,
  ]);
  const content = Buffer.concat([
    encodeInt(JKS_MAGIC),
    encodeInt(2),
    encodeInt(certificates.length),
    ...entries,
  ]);
  return Buffer.concat([content, createHash('sha1').update(JKS_DIGEST_SALT).update(content).digest()]);
}

/**
 * In a JKS file, these bytes (the certificate type "X.509") precede the length and the content of each
 * certificate.
 */
const CERTIFICATE_PREFIX = Buffer.from('\0\x05X.509');
/**
 * In a JKS file, this algorithm identifier precedes each encrypted private key. It is the OID
 * 1.3.6.1.4.1.42.2.17.1.1. Depending on the Java release, NULL parameters follow it.
 */
const KEY_PROTECTOR_OID = Buffer.from('2b060104012a02110101', 'hex');
const DER_NULL = 0x0500;

/**
 * Inspects a JKS key store, or returns undefined if the file has another format. In the result, `opens` is
 * true if the store password is correct. `opensKeys` is true if that password also decrypts every private
 * key. The keys themselves are not returned.
 */
export function readJks(bytes: Buffer, password = '') {
  if (bytes.length < 12 + DIGEST_BYTES || bytes.readUInt32BE(0) !== JKS_MAGIC) return undefined;
  const passwordBytes = Buffer.from(password, 'utf16le').swap16();
  const hashWithPassword = (...parts: readonly (Buffer | string)[]) =>
    parts.reduce((hash, part) => hash.update(part), createHash('sha1').update(passwordBytes)).digest();
  const isDigestValid = hashWithPassword(JKS_DIGEST_SALT, bytes.subarray(0, -DIGEST_BYTES)).equals(
    bytes.subarray(-DIGEST_BYTES),
  );
  if (!isDigestValid) return { opens: false };
  const keyOffsets = findOffsetsAfter(bytes, KEY_PROTECTOR_OID).map((offset) =>
    bytes.readUInt16BE(offset) === DER_NULL ? offset + 2 : offset,
  );
  const certificates = findOffsetsAfter(bytes, CERTIFICATE_PREFIX).map((offset) => ({
    offset,
    der: readLengthPrefixed(bytes, offset, 4),
  }));
  const [firstKeyOffset = Infinity] = keyOffsets;
  return {
    opens: true,
    opensKeys: keyOffsets.every((offset) => canDecryptKey(bytes, offset, hashWithPassword)),
    /**
     * The certificate chain of the private key, leaf first. It is undefined if the store has several keys,
     * because Java then picks a key for each client.
     */
    chain:
      keyOffsets.length > 1
        ? undefined
        : certificates.filter(({ offset }) => offset > firstKeyOffset).map(({ der }) => der),
    trusted: certificates.map(({ der }) => der),
  };
}

/** Returns the offset after each occurrence of `marker`. */
function findOffsetsAfter(bytes: Buffer, marker: Buffer): number[] {
  const offsets = [];
  for (let offset = bytes.indexOf(marker); offset >= 0; offset = bytes.indexOf(marker, offset + 1))
    offsets.push(offset + marker.length);
  return offsets;
}

/** Reads a value that is preceded by its length. The length field is `lengthFieldBytes` bytes long. */
function readLengthPrefixed(bytes: Buffer, offset: number, lengthFieldBytes: number): Buffer {
  return bytes.subarray(
    offset + lengthFieldBytes,
    offset + lengthFieldBytes + bytes.readUIntBE(offset, lengthFieldBytes),
  );
}

/**
 * Checks whether the password decrypts a private key in a JKS file. Java (sun.security.provider.KeyProtector)
 * stores a salt, the key XORed with a chain of SHA-1 digests, and a digest of the plain key. Each digest
 * includes the password.
 */
function canDecryptKey(
  bytes: Buffer,
  offset: number,
  hashWithPassword: (...parts: readonly Buffer[]) => Buffer,
): boolean {
  // A DER octet string has a tag and then its length, either in one byte or in the long form.
  const firstLengthByte = bytes.readUInt8(offset + 1);
  const protectedKey =
    firstLengthByte < 0x80
      ? readLengthPrefixed(bytes, offset + 1, 1)
      : readLengthPrefixed(bytes, offset + 2, firstLengthByte - 0x80);
  let keystream = protectedKey.subarray(0, DIGEST_BYTES);
  const key = Buffer.from(protectedKey.subarray(DIGEST_BYTES, -DIGEST_BYTES));
  for (let index = 0; index < key.length; index += 1) {
    if (index % DIGEST_BYTES === 0) keystream = hashWithPassword(keystream);
    key[index] = (key[index] ?? 0) ^ (keystream[index % DIGEST_BYTES] ?? 0);
  }
  const isPasswordCorrect = hashWithPassword(key).equals(protectedKey.subarray(-DIGEST_BYTES));
  key.fill(0);
  return isPasswordCorrect;
}
