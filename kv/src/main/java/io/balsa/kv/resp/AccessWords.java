package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.User;

/**
 * Parses the requests about authentication and users. A wrong one is an {@link IllegalArgumentException}, whose message
 * repeats no word that may be a password.
 */
final class AccessWords {
    private static final int PASSWORD_BITS = 256;
    private static final int MAX_BITS = 4_096;

    private AccessWords() {
    }

    /** Parses the arguments of {@code AUTH [user] password}. The caller must have checked their number. */
    static Request auth(TextWords words) {
        return new AccessRequest.Auth(words.size() == 2 ? Optional.of(words.get(0)) : Optional.empty(),
            words.words().getLast());
    }

    /** Parses the arguments of {@code BALSA.KEY [proof [challenge]]}. The caller must have checked their number. */
    static Request key(TextWords words) {
        return words.size() == 0 ? new AccessRequest.Challenge()
            : new AccessRequest.Proof(words.get(0), words.size() == 2 ? Optional.of(words.get(1)) : Optional.empty());
    }

    /**
     * Parses the arguments of {@code HELLO [2|3 [AUTH user password] [SETNAME name]]}. Any other version gives an
     * {@code Immediate} with the error, and a wrong option throws.
     */
    static Request hello(List<String> words) {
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

    /**
     * Parses the arguments of {@code ACL}, the subcommand first. CAT gives an {@code Immediate} with the categories.
     * GENPASS takes 1 to {@code MAX_BITS} bits, and {@code PASSWORD_BITS} by default.
     */
    static Request acl(TextWords words) {
        final TextWords rest = words.subcommand();
        return switch (words.option(0)) {
            case "setuser" -> {
                TextWords.require(User.isName(rest.atLeast(1).get(0)),
                    "Usernames can't contain spaces or null characters; use 1 to 128 visible ASCII characters");
                yield new AccessRequest.SetUser(rest.get(0), rest.words().subList(1, rest.size()));
            }
            case "deluser" -> new AccessRequest.DeleteUsers(rest.atLeast(1).words());
            case "getuser" -> new AccessRequest.GetUser(rest.exactly(1).get(0));
            case "list" -> rest.none(new AccessRequest.ListUsers(true));
            case "users" -> rest.none(new AccessRequest.ListUsers(false));
            case "whoami" -> rest.none(new AccessRequest.WhoAmI());
            case "cat" -> rest.none(new Request.Immediate(new KvReply.Values(
                Stream.of(Right.values()).map(right -> right.category().getBytes(ISO_8859_1)).toList())));
            case "genpass" -> {
                final long bits = rest.between(0, 1).size() == 0 ? PASSWORD_BITS : rest.number(0);
                TextWords.require(bits >= 1 && bits <= MAX_BITS,
                    "ACL GENPASS takes a number of bits, 1 to " + MAX_BITS);
                yield new AccessRequest.NewPassword((int) bits);
            }
            default -> throw new IllegalArgumentException("unknown subcommand of ACL. Known are SETUSER, DELUSER, "
                + "GETUSER, LIST, USERS, WHOAMI, CAT and GENPASS");
        };
    }
}
