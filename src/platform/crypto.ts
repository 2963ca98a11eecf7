import { createHash, randomBytes } from 'node:crypto';

/** Returns `count` random hexadecimal digits. */
export function randomHexDigits(count: number): string {
  return randomBytes(count).toString('hex').slice(0, count);
}

/** Returns the first hexadecimal digits of the SHA-256 digest of a string. */
export function computeShortDigest(text: string, digitCount = 8): string {
  return createHash('sha256').update(text).digest('hex').slice(0, digitCount);
}
