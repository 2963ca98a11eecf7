import { computeShortDigest, randomHexDigits } from '../../platform/crypto.ts';
import type { History } from '../history.ts';

const ID_DIGITS = 16;

/** Creates the identity of a history that begins now. Members that pass the same seed get the same id. */
export function createHistory(origin: History['origin'], seed = randomHexDigits(ID_DIGITS)): History {
  return { id: computeShortDigest(seed, ID_DIGITS), origin, since: new Date().toISOString() };
}
