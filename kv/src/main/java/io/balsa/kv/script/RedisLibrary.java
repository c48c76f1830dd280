package io.balsa.kv.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.library.Arguments;
import io.balsa.kv.script.library.Library;
import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;
import io.balsa.kv.script.lua.Numbers;

/** Provides the table {@code redis} for one run. */
record RedisLibrary(ScriptHost host, boolean readOnly, ReplyValues values) {
    private static final int COMMAND_STEPS = 100;
    private static final int REPLICATE_ALL = 3;
    private static final String WRONG_ARGUMENTS = "ERR wrong number or type of arguments";

    LuaTable create() {
        return new Library()
            .function("call", this::call)
            .function("pcall", in -> values.of(execute(in)))
            .function("sha1hex", RedisLibrary::sha1)
            .function("error_reply", RedisLibrary::errorReply)
            .function("status_reply", RedisLibrary::statusReply)
            .procedure("setresp", this::setProtocol)
            .procedure("log", in -> require(in.count() >= 2, in, "redis.log() requires two arguments or more."))
            .function("replicate_commands", in -> true)
            .procedure("set_repl", in -> require(in.integer(1) == REPLICATE_ALL, in,
                "every write is replicated: redis.set_repl() takes only redis.REPL_ALL."))
            .constant("LOG_DEBUG", 0.0).constant("LOG_VERBOSE", 1.0)
            .constant("LOG_NOTICE", 2.0).constant("LOG_WARNING", 3.0)
            .constant("REPL_NONE", 0.0).constant("REPL_AOF", 1.0).constant("REPL_SLAVE", 2.0)
            .constant("REPL_REPLICA", 2.0).constant("REPL_ALL", (double) REPLICATE_ALL)
            .constant("REDIS_VERSION", "7.2.0").constant("REDIS_VERSION_NUM", (double) 0x07_02_00)
            .build();
    }

    private Object call(Arguments in) {
        final KvReply reply = execute(in);
        if (reply instanceof KvReply.Failure) {
            throw LuaException.of(values.of(reply));
        }
        return values.of(reply);
    }

    private KvReply execute(Arguments in) {
        in.budget().step(COMMAND_STEPS + 8L * in.count());
        if (in.count() == 0) {
            return KvReply.Failure.error("Please specify at least one argument for this redis lib call");
        }
        final List<byte[]> words = new ArrayList<>(in.count());
        for (Object value : in.values()) {
            if (!LuaValues.isText(value)) {
                return KvReply.Failure.error("Lua redis lib command arguments must be strings or integers");
            }
            final String word = value instanceof Double real ? Numbers.general(real, 17, in.budget()) : (String) value;
            in.budget().allocateString(word.length());
            words.add(word.getBytes(ISO_8859_1));
        }
        final CommandSpec spec = CommandTable.find(words.getFirst());
        if (spec != null && !spec.takes(words.size())) {
            return KvReply.Failure.error("Wrong number of args calling Redis command from script");
        }
        if (spec != null && readOnly && spec.has(CommandSpec.Trait.WRITES)) {
            return KvReply.Failure.error("Write commands are not allowed from read-only scripts.");
        }
        final KvReply reply = host.call(words);
        if (spec != null && spec.name().equals("BALSA.REVISION") && reply instanceof KvReply.Int(long revision)
            && !Numbers.isExactInteger((double) revision)) {
            return KvReply.Failure.error("the revision " + revision + " is too large for Lua, which would round it; "
                + "read it with MULTI, and give it to the script as a string");
        }
        return reply;
    }

    private void setProtocol(Arguments in) {
        require(in.count() == 1, in, "redis.setresp() requires one argument.");
        require(in.integer(1) == 2 || in.integer(1) == 3, in, "RESP version must be 2 or 3.");
        values.useResp3(in.integer(1) == 3);
    }

    private static Object sha1(Arguments in) {
        require(in.count() == 1, in, "wrong number of arguments");
        final String text = LuaValues.isText(in.get(1)) ? in.string(1) : "";
        in.budget().allocateString(40L + text.length());
        return Script.sha1(text.getBytes(ISO_8859_1));
    }

    private static Object errorReply(Arguments in) {
        if (in.count() != 1 || !(in.get(1) instanceof String text)) {
            return LuaTable.of("err", WRONG_ARGUMENTS, in.budget());
        }
        final String line = in.budget().substring(text, text.startsWith("-") ? 1 : 0, text.length());
        return LuaTable.of("err", line.contains(" ") ? line : "ERR " + line, in.budget());
    }

    private static Object statusReply(Arguments in) {
        return in.count() == 1 && in.get(1) instanceof String text ? LuaTable.of("ok", text, in.budget())
            : LuaTable.of("err", WRONG_ARGUMENTS, in.budget());
    }

    private static void require(boolean condition, Arguments in, String message) {
        if (!condition) {
            throw LuaException.of(LuaTable.of("err", "ERR " + message, in.budget()));
        }
    }
}
