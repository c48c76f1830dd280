package io.balsa.kv.server.access;

import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

import io.balsa.kv.store.Passwords;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.User;

/** Applies the rules of {@code ACL SETUSER} to a user, from left to right, and shows a user as such rules. */
final class AclRules {
    private static final int MAX_PASSWORD_LENGTH = 1_024;
    private static final int MAX_SHOWN_LENGTH = 32;
    private static final String CHANNELS = "A user that may read or write keys may do so on all channels; use &*";

    private final PasswordChecks checks;
    private final long deadlineNs;
    private final Set<Right> rights = EnumSet.noneOf(Right.class);
    private boolean enabled;
    private boolean nopass;
    private boolean allKeys;
    /** Whether the rules so far take the channels away, which no user can store. */
    private boolean deniesChannels;
    private Passwords passwords;

    private AclRules(User user, PasswordChecks checks, long deadlineNs) {
        this.checks = checks;
        this.deadlineNs = deadlineNs;
        rights.addAll(user.rights());
        enabled = user.enabled();
        nopass = user.nopass();
        allKeys = user.allKeys();
        passwords = user.passwords();
    }

    /**
     * Returns the user after the rules.
     *
     * @throws IllegalArgumentException when a rule is wrong, or asks for a restriction that this store cannot keep
     */
    static User apply(User user, List<String> rules, PasswordChecks checks, long deadlineNs) throws TimeoutException {
        final AclRules next = new AclRules(user, checks, deadlineNs);
        for (final String rule : rules) {
            if (rule.startsWith(">") || rule.startsWith("<")) {
                next.applyPassword(rule);
            } else {
                next.applyWord(rule);
            }
        }
        final User changed =
            new User(user.id(), user.name(), next.enabled, next.nopass, next.allKeys, next.rights, next.passwords);
        if (next.deniesChannels && (changed.may(Right.READ) || changed.may(Right.WRITE))) {
            throw wrong("resetchannels", CHANNELS);
        }
        return changed;
    }

    private void applyPassword(String rule) throws TimeoutException {
        final String password = rule.substring(1);
        if (password.isEmpty() || password.length() > MAX_PASSWORD_LENGTH) {
            throw wrong(rule, "A password has 1 to " + MAX_PASSWORD_LENGTH + " bytes");
        }
        passwords = checks.salted(passwords);
        final String hash = checks.hash(passwords, password, deadlineNs);
        if (rule.startsWith(">")) {
            passwords = passwords.with(hash);
            nopass = false;
        } else if (passwords.contains(hash)) {
            passwords = passwords.without(hash);
        } else {
            throw wrong(rule, "The password you are trying to remove from the user does not exist");
        }
        if (passwords.hashes().size() > Passwords.MAX_PASSWORDS) {
            throw wrong(rule, "A user has at most " + Passwords.MAX_PASSWORDS + " passwords; remove one first");
        }
    }

    private void applyWord(String rule) {
        final String word = rule.toLowerCase(Locale.ROOT);
        switch (word) {
            case "on", "off" -> enabled = word.equals("on");
            case "nopass", "resetpass" -> {
                nopass = word.equals("nopass");
                passwords = passwords.cleared();
            }
            case "~*", "allkeys" -> allKeys = true;
            case "resetkeys" -> allKeys = false;
            case "+@all", "allcommands" -> rights.addAll(EnumSet.allOf(Right.class));
            case "-@all", "nocommands" -> rights.clear();
            case "+@read", "+@write", "+@admin" -> rights.add(right(word));
            case "-@read", "-@write", "-@admin" -> rights.remove(right(word));
            case "reset" -> List.of("off", "resetpass", "resetkeys", "-@all").forEach(this::applyWord);
            case "&*", "allchannels" -> deniesChannels = false;
            case "resetchannels" -> deniesChannels = true;
            case "+@connection" -> {
                // every user has the commands about its connection
            }
            default -> throw wrong(rule, switch (word.isEmpty() ? ' ' : word.charAt(0)) {
                case '+', '-' -> "Unknown command or category name in ACL; known are @read, @write, @admin and @all";
                case '~', '%' -> "Rights hold for all keys or for none; use ~*";
                case '&' -> CHANNELS;
                case '#', '!' -> "Unsalted hashes are not accepted; use >password or <password";
                default -> "Syntax error";
            });
        }
    }

    private static Right right(String word) {
        return Right.valueOf(word.substring(2).toUpperCase(Locale.ROOT));
    }

    /** Clients log errors, so a password or a hash is left out. */
    private static IllegalArgumentException wrong(String rule, String why) {
        final boolean isSecret = !rule.isEmpty() && "><#!".indexOf(rule.charAt(0)) >= 0;
        return new IllegalArgumentException("Error in ACL SETUSER modifier '"
            + (isSecret ? rule.charAt(0) + "..." : rule.substring(0, Math.min(rule.length(), MAX_SHOWN_LENGTH))) + "': "
            + why);
    }

    /** Returns a line of {@code ACL LIST}. */
    static String line(User user) {
        return "user " + user.name() + " " + String.join(" ", flags(user))
            + tags(user).stream().map(tag -> " #" + tag).collect(Collectors.joining())
            + (user.allKeys() ? " ~* " : " ") + commands(user);
    }

    static List<String> flags(User user) {
        final String state = user.enabled() ? "on" : "off";
        return user.nopass() ? List.of(state, "nopass") : List.of(state);
    }

    static List<String> tags(User user) {
        return user.passwords().hashes().stream().map(hash -> HexFormat.of().toHexDigits(Passwords.tag(hash))).toList();
    }

    static String commands(User user) {
        return user.rights().size() == Right.values().length ? "+@all" : "-@all"
            + user.rights().stream().sorted().map(right -> " +@" + right.category()).collect(Collectors.joining());
    }
}
