/** The data tree, the transaction log, snapshots, syncs and truncation. */
package zkentrypoint.database;
