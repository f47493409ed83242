import java.io.BufferedReader;
import java.io.InputStreamReader;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs Kafka's command line tools one after another in one JVM, so that the client stays warm. Each line of the input
 * is a class and its arguments, separated by tabs. The output of a tool ends with the line "exit CODE".
 */
public class ToolRunner {
  private static volatile int code;

  public static void main(String[] unused) throws Exception {
    System.setErr(System.out);
    Exit.setExitProcedure((status, message) -> code = status);
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      String[] parts = line.split("\t", 2);
      code = 0;
      try {
        Class.forName(parts[0]).getMethod("main", String[].class).invoke(null, (Object) parts[1].split("\t"));
      } catch (ReflectiveOperationException error) {
        error.printStackTrace();
        code = 1;
      }
      System.out.println("\nexit " + code);
    }
    System.exit(0);
  }
}
