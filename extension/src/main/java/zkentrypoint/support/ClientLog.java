package zkentrypoint.support;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;

/**
 * Limits the log lines about clients to a number in every ten seconds.
 *
 * <p>Threads: any.
 */
public final class ClientLog {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_TEXT_LENGTH = 300;

    private final int maxLines;

    @GuardedBy("this")
    private long periodEndNanos = System.nanoTime();

    @GuardedBy("this")
    private int lines;

    @GuardedBy("this")
    private long omittedLines;

    public ClientLog(int maxLines) {
        this.maxLines = maxLines;
    }

    public static String format(InetSocketAddress client) {
        String host = client.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + client.getPort();
    }

    /** Returns what follows the address of a client with a certificate. The subject is null if it has none. */
    public static String formatSubject(@Nullable String subject) {
        return subject == null ? "" : " with the subject \"" + escape(subject) + "\"";
    }

    /** A client chooses its subject, so it must not be able to add lines to the log, or to flood it. */
    public static String escape(String text) {
        String shortened = text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text;
        return shortened.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }

    /** Returns null if the line must be omitted. Otherwise, returns a remark about the omitted ones, to append to it. */
    public synchronized @Nullable String admit() {
        if (System.nanoTime() - periodEndNanos >= 0) {
            periodEndNanos = System.nanoTime() + PERIOD_NANOS;
            lines = 0;
        }
        if (lines == maxLines) {
            omittedLines++;
            return null;
        }
        lines++;
        String remark = omittedLines == 0 ? "" : " (" + omittedLines + " earlier clients were not logged)";
        omittedLines = 0;
        return remark;
    }
}
