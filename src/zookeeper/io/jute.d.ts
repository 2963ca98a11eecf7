/**
 * Types for the module of node-zookeeper-client that encodes Jute, ZooKeeper's serialization format. The published
 * types cover only the library's high-level client.
 */
declare module 'node-zookeeper-client/lib/jute/index.js' {
  namespace jute {
    /** A Jute record: a message of the ZooKeeper protocol, or a part of such a message. */
    interface Row {
      /** The names and Jute types of the fields, in the order in which they are encoded. */
      specification: readonly { readonly name: string; readonly type: string }[];
      deserialize(bytes: Buffer, offset: number): number;
      readonly [field: string]: unknown;
    }
  }
  type NumericCodes<Name extends string> = Readonly<Record<Name, number>>;
  type RecordClasses<Name extends string> = Readonly<
    Record<Name, new (...values: readonly unknown[]) => jute.Row>
  >;
  type RequestName =
    'Connect' | 'Create' | 'Delete' | 'GetACL' | 'GetChildren2' | 'GetData' | 'SetACL' | 'SetData';
  const jute: {
    readonly XID_PING: number;
    readonly XID_AUTHENTICATION: number;
    readonly OP_CODES: NumericCodes<'CREATE' | 'DELETE' | 'GET_CHILDREN2' | 'GET_DATA' | 'SET_DATA'> &
      NumericCodes<'AUTH' | 'CLOSE_SESSION' | 'GET_ACL' | 'MULTI' | 'PING' | 'SASL' | 'SET_ACL' | 'SYNC'>;
    readonly data: RecordClasses<'ACL' | 'Id'>;
    readonly protocol: RecordClasses<
      `${RequestName}Request` | `Get${'Children2' | 'Data'}Response` | 'AuthPacket' | 'RequestHeader'
    >;
    readonly TransactionRequest: new (operations: readonly object[]) => jute.Row;
    readonly Request: new (header?: jute.Row, payload?: jute.Row) => { toBuffer(): Buffer };
  };
  export = jute;
}
