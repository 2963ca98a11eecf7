/**
 * The largest valid uid or gid. 4294967295 is reserved: it is -1 as a 32-bit number, which tells chown(2) to
 * leave the owner unchanged (see also credentials(7)).
 */
const MAX_UID_OR_GID = 4_294_967_294;

/** The numeric user and group of an account. */
export interface UserIds {
  readonly uid: number;
  readonly gid: number;
}

/** Checks whether a string is a valid numeric uid or gid. */
export function isValidUidOrGid(text: string | undefined): boolean {
  return text !== undefined && /^\d{1,10}$/.test(text) && Number(text) <= MAX_UID_OR_GID;
}
