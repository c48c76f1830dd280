package io.balsa.kv.script;

import static io.balsa.kv.script.lua.Constant.NIL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.Numbers;
import org.jspecify.annotations.Nullable;

/** Converts the replies of commands to Lua values, by the protocol version that the script has chosen. */
final class ReplyValues {
    private final Budget budget;
    private boolean resp3;

    ReplyValues(Budget budget) {
        this.budget = budget;
    }

    void useResp3(boolean chosen) {
        resp3 = chosen;
    }

    Object of(KvReply reply) {
        budget.step(1);
        return switch (reply) {
            case KvReply.Ok ok -> LuaTable.of("ok", "OK", budget);
            case KvReply.Text text -> LuaTable.of("ok", string(text.text().getBytes(UTF_8)), budget);
            case KvReply.Failure failure -> LuaTable.of("err", string(failure.line().getBytes(UTF_8)), budget);
            case KvReply.Int number -> (double) number.value();
            case KvReply.Bulk bulk -> string(bulk.value());
            case KvReply.Values values -> strings(values.values());
            case KvReply.Real real -> resp3 ? LuaTable.of("double", Numbers.parse(real.text(), budget), budget)
                : string(real.text().getBytes(UTF_8));
            case KvReply.Many many -> switch (resp3 ? many.shape() : many.shape().inResp2()) {
                case ABSENT -> string(null);
                case ARRAY -> array(many.items());
                case MAP, KEYED -> map(many.items());
                case SET -> set(many.items());
                case PAIRS -> pairs(many.items());
            };
        };
    }

    LuaTable strings(List<byte[]> values) {
        budget.step(values.size());
        final LuaTable table = new LuaTable(budget);
        values.forEach(value -> table.append(string(value), budget));
        return table;
    }

    private Object string(byte @Nullable [] value) {
        if (value == null) {
            return resp3 ? NIL : false;
        }
        budget.allocateString(value.length);
        return new String(value, ISO_8859_1);
    }

    private LuaTable array(List<KvReply> items) {
        final LuaTable table = new LuaTable(budget);
        items.forEach(item -> table.append(of(item), budget));
        return table;
    }

    private LuaTable map(List<KvReply> items) {
        final LuaTable table = new LuaTable(budget);
        for (int i = 0; i < items.size(); i += 2) {
            table.set(of(items.get(i)), of(items.get(i + 1)), budget);
        }
        return LuaTable.of("map", table, budget);
    }

    private LuaTable set(List<KvReply> items) {
        final LuaTable table = new LuaTable(budget);
        items.forEach(item -> table.set(of(item), true, budget));
        return LuaTable.of("set", table, budget);
    }

    private LuaTable pairs(List<KvReply> items) {
        final LuaTable table = new LuaTable(budget);
        for (int i = 0; i < items.size(); i += 2) {
            table.append(array(items.subList(i, i + 2)), budget);
        }
        return table;
    }
}
