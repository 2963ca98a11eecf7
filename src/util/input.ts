import type { DecodedText } from './escape.ts';

/**
 * The text of a file, or the reason why it could not be read. `exists` is set if the path exists or might
 * exist.
 */
export type FileText = DecodedText & { readonly exists?: true };

/** Environment variables by name. */
export type Variables = Readonly<Record<string, string | undefined>>;
