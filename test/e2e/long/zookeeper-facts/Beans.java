import java.lang.management.ClassLoadingMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.ThreadMXBean;

/** Prints the MXBean values of this JVM that the Prometheus Java client exports. */
public class Beans {
  public static void main(String[] args) throws Exception {
    byte[][] kept = new byte[20][];
    for (int i = 0; i < 2_000; i++) kept[i % 20] = new byte[100_000];
    System.gc();
    // Discard the first report, because building it loads classes and so changes the counters.
    report();
    // Print a new report for each input line. The test needs values from before and after its own read, because GC can run at any time.
    do System.out.println(report() + "end");
    while (System.in.read() == '\n');
  }

  private static String report() {
    StringBuilder text = new StringBuilder();
    appendLine(text, "jvm_memory_bytes_used", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    appendLine(text, "jvm_memory_bytes_max", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getMax());
    for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
      appendLine(text, "jvm_gc_collection_seconds_count " + gc.getName(), gc.getCollectionCount());
      appendLine(text, "jvm_gc_collection_seconds_sum " + gc.getName(), gc.getCollectionTime());
    }
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans())
      appendLine(text, "jvm_memory_pool_bytes_used " + pool.getName(), pool.getUsage().getUsed());
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    appendLine(text, "jvm_threads_current", threads.getThreadCount());
    appendLine(text, "jvm_threads_daemon", threads.getDaemonThreadCount());
    appendLine(text, "jvm_threads_peak", threads.getPeakThreadCount());
    appendLine(text, "jvm_threads_started_total", threads.getTotalStartedThreadCount());
    ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
    appendLine(text, "jvm_classes_loaded", classes.getLoadedClassCount());
    return text.toString();
  }

  private static void appendLine(StringBuilder text, String name, long value) {
    text.append(name).append('\t').append(value).append('\n');
  }
}
