package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.User;
import io.balsa.kv.store.UsersChange;

/**
 * Parses the requests about authentication and users. A wrong one is an {@link IllegalArgumentException}, whose message
 * repeats no word that may be a password.
 */
final class AccessWords {
    private static final int PASSWORD_BITS = 256;
    private static final int MOST_BITS = 4_096;

    private AccessWords() {
    }

    static Request parse(String name, List<byte[]> request) {
        final List<String> words = request.stream().skip(1).map(word -> new String(word, ISO_8859_1)).toList();
        return switch (name) {
            case "AUTH" -> {
                require(words, 1, 2, name);
                yield new AccessRequest.Auth(words.size() == 2 ? Optional.of(words.getFirst()) : Optional.empty(),
                    words.getLast());
            }
            case "HELLO" -> hello(words);
            case "ACL" -> {
                require(words, 1, Integer.MAX_VALUE, name);
                yield acl(words.getFirst().toLowerCase(Locale.ROOT), words.subList(1, words.size()));
            }
            case "BALSA.KEY" -> require(words, 0, 1, name).isEmpty() ? new AccessRequest.Challenge()
                : new AccessRequest.Proof(words.getFirst());
            case "BALSA.AS" -> {
                require(words, 2, 2, name);
                yield new AccessRequest.ActAs(new Caller(number(words.getFirst()), number(words.getLast())));
            }
            case "BALSA.USERS" -> new Request.Plain(require(words, 0, 1, name).isEmpty() ? new Call.UsersVersion()
                : new Call.ChangeUsers(UsersChange.of(request.getLast())));
            default -> throw new IllegalStateException(name + " is not about access");
        };
    }

    private static Request hello(List<String> words) {
        if (!words.isEmpty() && !words.getFirst().matches("[23]")) {
            return new Request.Immediate(Decimal.isNumber(words.getFirst().getBytes(ISO_8859_1))
                ? new KvReply.Failure(KvReply.Code.NOPROTO, "unsupported protocol version")
                : KvReply.Failure.error("Protocol version is not an integer or out of range"));
        }
        Optional<AccessRequest.Auth> auth = Optional.empty();
        Optional<Request.OfConnection.Rename> rename = Optional.empty();
        int at = 1;
        while (at < words.size()) {
            if (words.get(at).equalsIgnoreCase("AUTH") && at + 2 < words.size()) {
                auth = Optional.of(new AccessRequest.Auth(Optional.of(words.get(at + 1)), words.get(at + 2)));
                at += 3;
            } else if (words.get(at).equalsIgnoreCase("SETNAME") && at + 1 < words.size()) {
                rename = Optional.of(new Request.OfConnection.Rename(words.get(at + 1).getBytes(ISO_8859_1)));
                at += 2;
            } else {
                throw new IllegalArgumentException("Syntax error in HELLO option; use HELLO 2|3 [AUTH user password] "
                    + "[SETNAME name]");
            }
        }
        return new AccessRequest.Hello(words.stream().mapToInt(Integer::parseInt).findFirst(), auth, rename);
    }

    private static Request acl(String verb, List<String> words) {
        final String name = "acl|" + verb;
        return switch (verb) {
            case "setuser" -> {
                if (!User.isName(require(words, 1, Integer.MAX_VALUE, name).getFirst())) {
                    throw new IllegalArgumentException("Usernames can't contain spaces or null characters; use 1 to "
                        + "128 visible ASCII characters");
                }
                yield new AccessRequest.SetUser(words.getFirst(), words.subList(1, words.size()));
            }
            case "deluser" -> new AccessRequest.DeleteUsers(require(words, 1, Integer.MAX_VALUE, name));
            case "getuser" -> new AccessRequest.GetUser(require(words, 1, 1, name).getFirst());
            case "list", "users" -> {
                require(words, 0, 0, name);
                yield new AccessRequest.ListUsers(verb.equals("list"));
            }
            case "whoami" -> {
                require(words, 0, 0, name);
                yield new AccessRequest.WhoAmI();
            }
            case "cat" -> {
                require(words, 0, 0, name);
                yield new Request.Immediate(new KvReply.Values(
                    Stream.of(Right.values()).map(right -> right.category().getBytes(ISO_8859_1)).toList()));
            }
            case "genpass" -> {
                final long bits = require(words, 0, 1, name).isEmpty() ? PASSWORD_BITS : number(words.getFirst());
                if (bits < 1 || bits > MOST_BITS) {
                    throw new IllegalArgumentException("ACL GENPASS takes a number of bits, 1 to " + MOST_BITS);
                }
                yield new AccessRequest.NewPassword((int) bits);
            }
            default -> throw new IllegalArgumentException("unknown subcommand of ACL. Known are SETUSER, DELUSER, "
                + "GETUSER, LIST, USERS, WHOAMI, CAT and GENPASS");
        };
    }

    private static long number(String word) {
        final byte[] digits = word.getBytes(ISO_8859_1);
        if (!Decimal.isNumber(digits)) {
            throw new IllegalArgumentException("value is not an integer or out of range");
        }
        return Decimal.parse(digits);
    }

    private static List<String> require(List<String> words, int least, int most, String name) {
        if (words.size() < least || words.size() > most) {
            throw new IllegalArgumentException("wrong number of arguments for '" + name.toLowerCase(Locale.ROOT)
                + "' command");
        }
        return words;
    }
}
