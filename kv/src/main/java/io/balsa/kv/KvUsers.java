package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Stream;

import io.balsa.kv.client.CallException;
import io.balsa.kv.client.GroupCalls;
import io.balsa.kv.data.KvReply;
import org.jspecify.annotations.NullMarked;

/** Shows and changes the users of a cluster; {@link KvGroup#users} makes one. Calls may throw {@link KvException}. */
@NullMarked
public final class KvUsers {
    private final GroupCalls calls;

    KvUsers(GroupCalls calls) {
        this.calls = calls;
    }

    /** Returns a line for each user, as {@code ACL LIST} does. */
    public List<String> list() {
        return ask(KvReply.Values.class, false, Stream.of("LIST")).values().stream()
            .map(line -> new String(line, UTF_8)).toList();
    }

    /**
     * Makes or changes a user.
     *
     * @param rules of {@code ACL SETUSER}, such as {@code "on", ">password", "~*", "+@read"}
     */
    public void set(String name, String... rules) {
        ask(KvReply.Ok.class, true, Stream.concat(Stream.of("SETUSER", name), Stream.of(rules)));
    }

    /** Deletes a user, and tells whether the attempt that was answered still found it. */
    public boolean delete(String name) {
        return ask(KvReply.Int.class, true, Stream.of("DELUSER", name)).value() == 1;
    }

    private <T extends KvReply> T ask(Class<T> expected, boolean changes, Stream<String> words) {
        try {
            return calls.ask(Stream.concat(Stream.of("ACL"), words).map(word -> word.getBytes(UTF_8)).toList(), changes,
                expected);
        } catch (CallException e) {
            throw KvException.of(e);
        }
    }
}
