package zkentrypoint.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;

/** Carries the subject of a rejected certificate to the log, as a suppressed exception of the original error. */
final class ClientSubject extends Exception {
    private static final long serialVersionUID = 1;

    private ClientSubject(String subject) {
        super(subject, null, false, false);
    }

    static void attach(Exception error, Certificate[] chain) {
        if (chain == null || chain.length == 0) return;
        error.addSuppressed(new ClientSubject(
                ((X509Certificate) chain[0]).getSubjectX500Principal().getName()));
    }

    /** Returns null if no certificate was involved in the error. */
    static String find(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            for (Throwable suppressed : cause.getSuppressed()) {
                if (suppressed instanceof ClientSubject) return suppressed.getMessage();
            }
        }
        return null;
    }
}
