package zkentrypoint.heap;

import java.lang.management.ManagementFactory;

/**
 * The heap that a byte array takes. Under G1, an array never spans two regions unless it has them to itself, so
 * one of 600 kB takes a whole region of 1 MiB, and one of 400 kB takes half of one. It has no state.
 */
public final class ArraySize {
    public static final int HEADER_BYTES = 16;
    private static final boolean IS_G1 = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .anyMatch(collector -> collector.getName().startsWith("G1"));
    /** G1 aims at 2,048 regions, and rounds their size up to a power of two between 1 and 32 MiB. */
    private static final long REGION_BYTES = Math.min(
            32 << 20,
            Math.max(1 << 20, 2 * Long.highestOneBit(Runtime.getRuntime().maxMemory() / 2048 - 1)));

    private ArraySize() {}

    public static long of(long length) {
        long bytes = HEADER_BYTES + length;
        if (!IS_G1) return bytes;
        if (bytes <= REGION_BYTES) return REGION_BYTES / (REGION_BYTES / bytes);
        return (bytes + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
    }
}
