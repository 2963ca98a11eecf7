/**
 * Buffers the unread part of a byte stream. Appended chunks are copied, so the caller may reuse its buffer.
 */
export class ByteWindow {
  #buffer = new Uint8Array(0);
  #start = 0;
  #end = 0;

  /**
   * The bytes that have not been consumed yet. The next call of `append` may overwrite the returned array.
   */
  get bytes(): Uint8Array {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  append(chunk: Uint8Array): void {
    const unreadBytes = this.bytes;
    if (this.#end + chunk.length > this.#buffer.length) {
      const requiredBytes = unreadBytes.length + chunk.length;
      if (requiredBytes > this.#buffer.length) this.#buffer = new Uint8Array(2 * requiredBytes);
      this.#buffer.set(unreadBytes);
      this.#start = 0;
      this.#end = unreadBytes.length;
    }
    this.#buffer.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Marks the first `length` unread bytes as read. */
  consume(length: number): void {
    this.#start += length;
  }
}

export function toDataView(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
