/** A generated file, with the options for writing it. */
export interface RenderedFile {
  readonly path: string;
  readonly mode: number;
  readonly content: string;
  /** Set for a binary file, in which each character of `content` is one byte. */
  readonly encoding?: 'latin1';
  /** If true, an existing file is not overwritten. This is set for the myid file. */
  readonly onlyIfAbsent: boolean;
  /**
   * True for a file that is regenerated at every startup. Such a file is written without fsync, because it
   * need not survive a power failure. Do not rename this field: `render --output json` prints it.
   */
  readonly remade?: boolean;
}
