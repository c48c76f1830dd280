package io.balsa.kv.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.library.StandardLibrary;
import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.Chunk;
import io.balsa.kv.script.lua.Interpreter;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaFunction;
import io.balsa.kv.script.lua.LuaTable;

/**
 * Runs one compiled script, each time with new globals.
 *
 * @param source   its text, for a leader that lacks it; never changed
 * @param readOnly whether its first line declares the flag {@code no-writes}
 * @param bytes    what it costs in the cache
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Script(String sha, byte[] source, LuaFunction body, boolean readOnly, long bytes) {
    private static final int ENTRY_BYTES = 256;
    private static final Set<String> FLAGS = Set.of("", "no-writes", "allow-oom", "allow-stale", "no-cluster",
        "allow-cross-slot-keys");

    /** Compiles a script, or throws a {@link LuaException} with the message for the client. */
    static Script compile(byte[] source, Budget budget) {
        final String text = new String(source, ISO_8859_1);
        final int start = text.startsWith("#!") ? text.indexOf('\n') : 0;
        if (start < 0 || start > ReplyBuilder.MAX_LINE_LENGTH) {
            throw LuaException.of("Invalid script shebang");
        }
        final boolean readOnly = start > 0 && flags(text.substring(0, start)).contains("no-writes");
        try {
            final LuaFunction body = Chunk.compile(text.substring(start), budget);
            return new Script(sha1(source), source, body, readOnly, ENTRY_BYTES + source.length + budget.allocated());
        } catch (LuaException error) {
            throw LuaException.of("Error compiling script (new function): " + error.value());
        }
    }

    private static List<String> flags(String shebang) {
        final String[] parts = shebang.split("\\s+");
        if (!parts[0].equals("#!lua")) {
            throw LuaException.of("Unexpected engine in script shebang: " + parts[0]);
        }
        final List<String> flags = new ArrayList<>();
        for (int i = 1; i < parts.length; i++) {
            if (!parts[i].startsWith("flags=")) {
                throw LuaException.of("Unknown lua shebang option: " + parts[i]);
            }
            Collections.addAll(flags, parts[i].substring("flags=".length()).split(","));
        }
        for (String flag : flags) {
            if (!FLAGS.contains(flag)) {
                throw LuaException.of("Unexpected flag in script shebang: " + flag);
            }
        }
        return flags;
    }

    static String sha1(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("this JVM lacks SHA-1, which names scripts", missing);
        }
    }

    KvReply run(List<byte[]> keys, List<byte[]> arguments, ScriptHost host, Budget budget, long seed) {
        final ReplyValues values = new ReplyValues(budget);
        final LuaTable globals = StandardLibrary.newGlobals(budget);
        globals.set("KEYS", values.strings(keys), budget);
        globals.set("ARGV", values.strings(arguments), budget);
        globals.set("redis", new RedisLibrary(host, readOnly, values).create(), budget);
        final Interpreter lua = new Interpreter(globals.freeze(), budget, seed);
        try {
            return new ReplyBuilder(budget).build(lua.apply(body));
        } catch (LuaException error) {
            final String message = error.value() instanceof LuaTable table && table.field("err") instanceof String line
                ? line : "ERR " + lua.show(error.value());
            return ReplyBuilder.failure(
                ReplyBuilder.cut(message) + " script: " + sha + ", on @user_script:" + lua.line() + ".");
        }
    }
}
