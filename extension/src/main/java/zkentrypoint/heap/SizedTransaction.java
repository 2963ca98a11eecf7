package zkentrypoint.heap;

/** A transaction, and the heap that it retains. */
public record SizedTransaction(long zxid, long bytes) {}
