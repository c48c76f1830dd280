package io.balsa.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the password of a URL out of messages, which quote the addresses that they refuse. */
public final class UrlPasswords {
    private static final String HIDDEN = "***";
    /** Other schemes may have a name before the host, as the containers of cloud stores do. */
    private static final Pattern LOGIN =
        Pattern.compile("(?i)(?<=redis://|rediss://)\\S*(?=@)|(?<=://)[^\\s/@:]*:[^\\s/]*(?=@)");
    /** A list of addresses is split at commas, also at those of a password. */
    private static final Pattern CUT_LOGIN =
        Pattern.compile("(?i)(?<=redis://|rediss://)[^\\s@':]*:[^\\s@']*(?=['\\s]|$)");
    private static final Pattern TYPED_LOGIN = Pattern.compile("(?s)://(.+)@");

    private UrlPasswords() {
    }

    /** Returns the message with stars in the place of each URL's user and password. */
    public static String hide(String message) {
        return message.contains("://")
            ? CUT_LOGIN.matcher(LOGIN.matcher(message).replaceAll(HIDDEN)).replaceAll(HIDDEN) : message;
    }

    /** Hides the logins of these arguments in a parser's message, which may quote any piece of a list. */
    public static String hide(String message, String[] arguments) {
        String hidden = message;
        for (final String argument : arguments) {
            final Matcher login = TYPED_LOGIN.matcher(argument);
            if (login.find()) {
                hidden = hidden.replace(login.group(1) + "@", HIDDEN + "@");
                for (final String piece : login.group(1).split(",", -1)) {
                    hidden = piece.isEmpty() ? hidden
                        : hidden.replaceAll("(?<![A-Za-z])" + Pattern.quote(piece) + "(?![A-Za-z])", HIDDEN);
                }
            }
        }
        return hidden;
    }
}
