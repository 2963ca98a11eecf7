/**
 * The text of a file, or the reason why it could not be read. `exists` is set if the path exists or might
 * exist.
 */
export type FileText = (
  | { readonly ok: true; readonly text: string; readonly bytes?: Buffer }
  | { readonly ok: false; readonly problem: string }
) & { readonly exists?: true };

/**
 * Decodes a user's file as UTF-8, without the byte order mark that Windows editors add. Invalid bytes become U+FFFD,
 * unless `fatal` is set, because a comment in zoo.cfg may have them.
 */
export function decodeFile(bytes: Buffer, options?: { readonly fatal: boolean }): FileText & { ok: true } {
  return { ok: true, text: new TextDecoder('utf-8', options).decode(bytes), bytes };
}

/** Environment variables by name. */
export type Variables = Readonly<Record<string, string | undefined>>;
