package io.balsa.kv.client;

import java.io.IOException;

/** Reports that the source of an import answers, and cannot be copied as it is. The message ends with what to do. */
public final class SourceException extends IOException {
    private static final long serialVersionUID = 1L;

    SourceException(String message) {
        super(message);
    }

    /** Returns the exception for an error line of Redis. */
    static SourceException of(String error) {
        // The answer to an unknown command quotes its arguments, the password among them.
        return new SourceException("refuses (" + error.replaceFirst(", with args.*", "") + "); " + advice(error));
    }

    private static String advice(String error) {
        return switch (error.split(" ", 2)[0]) {
            case "NOAUTH", "WRONGPASS" -> "check --from-user and --from-password-file";
            case "NOPERM" -> "give its user the rights +@read +info +select";
            case "DENIED" -> "give it a password, or import on its host";
            case "LOADING" -> "import again when it has loaded its data";
            case "BUSY" -> "import again when its script has ended";
            case "MASTERDOWN" -> "import from its master";
            case "MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN" ->
                "import from each master of that Redis Cluster, while it is up and moves no slots";
            default -> {
                if (error.contains("DB index") || error.contains("SELECT")) {
                    yield "check the number of the database";
                }
                yield error.contains("password") || error.contains("AUTH")
                    ? "check --from-user and --from-password-file"
                    : "check that it is a Redis or Valkey server that has SCAN and DUMP, and no Sentinel or proxy";
            }
        };
    }
}
