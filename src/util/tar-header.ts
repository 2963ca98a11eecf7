/** Reads the size and the modification time from a ustar header. */
export function parseHeader(block: Buffer): { size: number; seconds: number } {
  const readOctal = (offset: number) => Number.parseInt(block.toString('latin1', offset, offset + 11), 8);
  return { size: readOctal(124), seconds: readOctal(136) };
}
