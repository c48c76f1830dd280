package io.balsa.kv.script;

import static io.balsa.kv.script.lua.Constant.NIL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.Numbers;

/** Converts the result of a script to a reply within the {@link Limits}. */
final class ReplyBuilder {
    /** Errors and statuses are cut to this many bytes. */
    static final int MAX_LINE_LENGTH = 1024;
    private static final int VALUE_BYTES = 48;

    private final Budget budget;
    private int values;
    private long bytes;

    ReplyBuilder(Budget budget) {
        this.budget = budget;
    }

    /** Returns the error of a line. Its first word never becomes a code that would make a session try again. */
    static KvReply.Failure failure(String text) {
        final String line = line(text);
        for (KvReply.Code code : List.of(KvReply.Code.ERR, KvReply.Code.WRONGTYPE)) {
            if (line.startsWith(code + " ")) {
                final KvReply.Failure failure = KvReply.Failure.read(code, line.substring(code.name().length() + 1));
                if (failure.code() == code) {
                    return failure;
                }
            }
        }
        return new KvReply.Failure(KvReply.Code.VERBATIM, line);
    }

    static String cut(String text) {
        return text.substring(0, Math.min(text.length(), MAX_LINE_LENGTH));
    }

    private static String line(String text) {
        return new String(cut(text).replace('\r', ' ').replace('\n', ' ').getBytes(ISO_8859_1), UTF_8);
    }

    KvReply build(Object result) {
        return reply(result, 1);
    }

    private KvReply reply(Object value, int depth) {
        if (++values > Limits.REPLY_VALUES) {
            throw Budget.exceeded(Limits.REPLY_VALUES + " values in a reply");
        }
        budget.allocate(VALUE_BYTES);
        return switch (value) {
            case String text -> bulk(text);
            case Double number -> new KvReply.Int(Numbers.truncate(number));
            case LuaTable table -> table(table, depth);
            default -> value.equals(true) ? KvReply.Int.ONE : KvReply.Bulk.ABSENT;
        };
    }

    private KvReply table(LuaTable table, int depth) {
        if (table.field("err") instanceof String text) {
            return failure(counted(text));
        }
        if (table.field("ok") instanceof String text) {
            return text.equals("OK") ? KvReply.Ok.OK : new KvReply.Text(line(counted(text)));
        }
        if (table.field("double") instanceof Double number) {
            return new KvReply.Real(counted(Numbers.general(number, 17, budget)));
        }
        if (table.field("big_number") instanceof String digits) {
            return bulk(digits);
        }
        if (table.field("verbatim_string") instanceof LuaTable inner && inner.field("string") instanceof String text) {
            return bulk(text);
        }
        return collection(table, depth);
    }

    private KvReply collection(LuaTable table, int depth) {
        if (depth >= Limits.REPLY_DEPTH) { // the reply of EXEC needs the last level
            throw Budget.exceeded((Limits.REPLY_DEPTH - 1) + " nested arrays in a reply");
        }
        final List<KvReply> items = new ArrayList<>();
        if (table.field("map") instanceof LuaTable map) {
            for (Object key : map.keys(budget)) {
                items.add(reply(key, depth + 1));
                items.add(reply(map.get(key, budget), depth + 1));
            }
            return new KvReply.Many(KvReply.Shape.MAP, items);
        }
        if (table.field("set") instanceof LuaTable set) {
            set.keys(budget).forEach(key -> items.add(reply(key, depth + 1)));
            return new KvReply.Many(KvReply.Shape.SET, items);
        }
        for (int i = 1; table.element(i) != NIL; i++) {
            items.add(reply(table.element(i), depth + 1));
        }
        return new KvReply.Many(KvReply.Shape.ARRAY, items);
    }

    private KvReply bulk(String text) {
        if (text.length() > Limits.VALUE_BYTES) {
            throw Budget.exceeded(Limits.VALUE_BYTES + " bytes in a string of a reply");
        }
        return new KvReply.Bulk(counted(text).getBytes(ISO_8859_1));
    }

    private String counted(String text) {
        bytes += text.length();
        if (bytes > Limits.REPLY_BYTES) {
            throw Budget.exceeded(Limits.REPLY_BYTES + " bytes in a reply");
        }
        budget.allocate(text.length());
        return text;
    }
}
