/** Matches the replies on a plaintext connection with its requests, whatever the client library tolerates. */

const EVENT_XID = -1;
/** The length of a packet, and its xid. */
const HEAD_BYTES = 8;

/** Returns a function that takes a stream in any pieces, and reports the xid of each packet after the handshake. */
function scanPackets(onXid: (xid: number) => void): (bytes: Buffer) => void {
  let head = Buffer.alloc(0);
  let skippedBytes = 0;
  let packets = 0;
  return (bytes) => {
    for (let rest = bytes; rest.length > 0;) {
      const part = rest.subarray(0, skippedBytes || HEAD_BYTES - head.length);
      rest = rest.subarray(part.length);
      if (skippedBytes > 0) skippedBytes -= part.length;
      else head = Buffer.concat([head, part]);
      if (head.length < HEAD_BYTES) continue;
      if (packets++ > 0) onXid(head.readInt32BE(4));
      skippedBytes = head.readUInt32BE(0) - 4;
      head = Buffer.alloc(0);
    }
  };
}

/** Returns the functions that must see each direction of one connection. */
export function matchReplies(onUnaskedReply: (xid: number) => void) {
  const unanswered = new Map<number, number>();
  return {
    upload: scanPackets((xid) => unanswered.set(xid, (unanswered.get(xid) ?? 0) + 1)),
    download: scanPackets((xid) => {
      const count = unanswered.get(xid) ?? 0;
      if (count > 0) unanswered.set(xid, count - 1);
      else if (xid !== EVENT_XID) onUnaskedReply(xid);
    }),
  };
}
