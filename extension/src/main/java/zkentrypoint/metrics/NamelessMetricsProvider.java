package zkentrypoint.metrics;

import java.util.function.BiConsumer;
import org.apache.zookeeper.metrics.impl.DefaultMetricsProvider;

/**
 * Leaves out the metrics for each top-level znode, whose keys contain its name. The four-letter command {@code mntr}
 * needs no login, and the supervisor always enables it. The supervisor selects this class in zoo.cfg
 * (src/config/extension.ts).
 *
 * <p>Threads: any.
 */
public final class NamelessMetricsProvider extends DefaultMetricsProvider {
    @Override
    public void dump(BiConsumer<String, Object> sink) {
        super.dump((key, value) -> {
            if (!key.endsWith("_per_namespace")) sink.accept(key, value);
        });
    }
}
