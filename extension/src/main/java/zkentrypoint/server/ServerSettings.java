package zkentrypoint.server;

import java.util.Optional;
import zkentrypoint.database.DatabaseSettings;

/**
 * The settings of a member of an ensemble, which the supervisor passes as system properties.
 *
 * @param probePort the health port of the members, or 0 if they have none. Without it, dead node detection is off.
 * @param winsTies lets a member lead although its data is marked. Only tests with real servers set it.
 */
record ServerSettings(
        Optional<Integer> probePort, boolean asksSupervisor, boolean winsTies, DatabaseSettings database) {
    static ServerSettings read() {
        return new ServerSettings(
                Optional.ofNullable(Integer.getInteger("zkentrypoint.deadNodeProbePort")),
                Boolean.getBoolean("zkentrypoint.asksSupervisor"),
                Boolean.getBoolean("zkentrypoint.winsTies"),
                DatabaseSettings.read());
    }
}
