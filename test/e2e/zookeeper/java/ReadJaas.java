package zkentrypoint;

import java.io.File;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/** Prints the number of modules in the Server section of each JAAS file. Arguments: a directory and a count. */
public final class ReadJaas {
  public static void main(String[] args) {
    for (int index = 0; index < Integer.parseInt(args[1]); index++) {
      URIParameter file = new URIParameter(new File(args[0], index + ".conf").toURI());
      try {
        AppConfigurationEntry[] modules =
            Configuration.getInstance("JavaLoginConfig", file).getAppConfigurationEntry("Server");
        System.out.println("result: " + (modules == null ? 0 : modules.length));
      } catch (NoSuchAlgorithmException | IllegalArgumentException error) {
        System.out.println("result: invalid");
      }
    }
  }
}
