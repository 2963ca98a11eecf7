// Plain JavaScript, because scripts/fetch-zookeeper also runs on a Node.js that cannot run TypeScript.
import { inflateRawSync } from 'node:zlib';

/**
 * Extracts the files of a ZIP archive whose names pass the filter (PKWARE's APPNOTE.TXT, section 4.3).
 * @param {Buffer} zip
 * @param {(name: string) => boolean} isWanted
 * @returns {{ name: string, content: Buffer }[]}
 */
export function readZipFiles(zip, isWanted) {
  const files = [];
  let entry = zip.readUInt32LE(zip.lastIndexOf('PK\x05\x06') + 16);
  while (zip.readUInt32LE(entry) === 0x02014b50) {
    const nameEnd = entry + 46 + zip.readUInt16LE(entry + 28);
    const name = zip.toString('utf8', entry + 46, nameEnd);
    if (isWanted(name)) {
      const header = zip.readUInt32LE(entry + 42);
      const start = header + 30 + zip.readUInt16LE(header + 26) + zip.readUInt16LE(header + 28);
      const data = zip.subarray(start, start + zip.readUInt32LE(entry + 20));
      const isDeflated = zip.readUInt16LE(entry + 10) === 8;
      files.push({ name, content: isDeflated ? inflateRawSync(data) : data });
    }
    entry = nameEnd + zip.readUInt16LE(entry + 30) + zip.readUInt16LE(entry + 32);
  }
  return files;
}
