import { createDecipheriv, pbkdf2Sync } from 'node:crypto';

/** Object identifiers, as the hexadecimal contents of their DER encoding (RFC 7292, RFC 8018). */
const OID_PKCS7_DATA = '2a864886f70d010701';
const OID_PBES2 = '2a864886f70d01050d';
const OID_HMAC_SHA256 = '2a864886f70d0209';
/**
 * The OID of the PKCS#12 attribute that marks a certificate as trusted for Java (sun.security.pkcs12.PKCS12KeyStore).
 */
const OID_TRUSTED_KEY_USAGE = '6086480186f966adca7b0101';

const AES_KEY_BITS_BY_OID: Readonly<Record<string, number>> = {
  '608648016503040102': 128,
  '60864801650304012a': 256,
};

/**
 * Checks whether a PKCS#12 file has a certificate that Java loads as a trusted entry. keytool marks certificates as
 * trusted, but `openssl pkcs12 -nokeys` does not. The result is undefined if the file cannot be parsed. Only DER files
 * with the current default encryption of both tools (PBES2 with SHA-256 and AES) are supported.
 */
export function hasTrustedCertificate(file: Buffer, password: string): boolean | undefined {
  try {
    // Descend through the ASN.1 structure to the list of the file's contents. The path is PFX > authSafe > content >
    // OCTET STRING > AuthenticatedSafe (RFC 7292, section 4).
    const contentInfos = splitDerElements(selectDerElement(file, [0, 1, 1, 0, 0]));
    return contentInfos.some((contentInfo) =>
      readSafeContents(contentInfo, password).includes(Buffer.from(OID_TRUSTED_KEY_USAGE, 'hex')),
    );
  } catch {
    return undefined;
  }
}

function readSafeContents(contentInfo: Buffer, password: string): Buffer {
  if (selectDerElement(contentInfo, [0]).toString('hex') === OID_PKCS7_DATA)
    return selectDerElement(contentInfo, [1, 0]);
  const encryptedContentInfo = selectDerElement(contentInfo, [1, 0, 1]);
  const algorithm = selectDerElement(encryptedContentInfo, [1]);
  if (selectDerElement(algorithm, [0]).toString('hex') !== OID_PBES2)
    throw new Error('the PKCS#12 file is not encrypted with PBES2');
  const pbkdf2Parameters = selectDerElement(algorithm, [1, 0, 1]);
  const keyBits = AES_KEY_BITS_BY_OID[selectDerElement(algorithm, [1, 1, 0]).toString('hex')];
  if (keyBits === undefined || !pbkdf2Parameters.includes(Buffer.from(OID_HMAC_SHA256, 'hex')))
    throw new Error('the PBES2 parameters are not supported');
  const salt = selectDerElement(pbkdf2Parameters, [0]);
  const iterations = Number.parseInt(selectDerElement(pbkdf2Parameters, [1]).toString('hex'), 16);
  const key = pbkdf2Sync(password, salt, iterations, keyBits / 8, 'sha256');
  const decipher = createDecipheriv(`aes-${keyBits}-cbc`, key, selectDerElement(algorithm, [1, 1, 1]));
  return Buffer.concat([decipher.update(selectDerElement(encryptedContentInfo, [2])), decipher.final()]);
}

/** Returns the contents of a nested DER element. `path` lists the index of the child to enter at each level. */
function selectDerElement(der: Buffer, path: readonly number[]): Buffer {
  return path.reduce((parent, index) => {
    const child = splitDerElements(parent)[index];
    if (child === undefined) throw new Error('the PKCS#12 file lacks an expected DER element');
    return child;
  }, der);
}

/** Returns the contents of each of the consecutive DER elements, without their tags and lengths. */
function splitDerElements(der: Buffer): Buffer[] {
  const elements: Buffer[] = [];
  let offset = 0;
  while (offset < der.length) {
    const lengthByte = der.readUInt8(offset + 1);
    const isShortLengthForm = lengthByte < 0x80;
    const extraLengthByteCount = isShortLengthForm ? 0 : lengthByte - 0x80;
    const contentStart = offset + 2 + extraLengthByteCount;
    offset =
      contentStart + (isShortLengthForm ? lengthByte : der.readUIntBE(offset + 2, extraLengthByteCount));
    elements.push(der.subarray(contentStart, offset));
  }
  return elements;
}
