package io.balsa.kv.script.lua;

import java.util.List;

/** Holds the variables of one call of a Lua function. */
final class Frame {
    final Interpreter lua;
    final Budget budget;
    final Cell[] locals;
    final Cell[] upvalues;
    final Object[] varargs;
    Object[] results = LuaValues.none();

    /** Holds one variable, which closures may share. */
    static final class Cell {
        Object value;

        Cell(Object value) {
            this.value = value;
        }
    }

    Frame(Interpreter lua, int slots, Cell[] upvalues, Object[] varargs) {
        this.lua = lua;
        this.upvalues = upvalues;
        this.varargs = varargs;
        budget = lua.budget();
        budget.scan(slots);
        locals = new Cell[slots];
    }

    /** Creates new variables in consecutive slots; closures keep the earlier ones. */
    void declare(int firstSlot, int count, Object... values) {
        budget.step(count);
        for (int i = 0; i < count; i++) {
            locals[firstSlot + i] = new Cell(LuaValues.at(values, i));
        }
    }

    Object value(Expression expression) {
        budget.enter();
        final Object value = expression.evaluate(this);
        budget.leave();
        return value;
    }

    Object[] allValues(Expression.Multiple expression) {
        budget.enter();
        final Object[] values = expression.evaluateAll(this);
        budget.leave();
        return values;
    }

    /** Evaluates a list, whose last expression may give any number of values. */
    Object[] values(List<Expression> expressions) {
        final Object[] values = lua.newList(expressions.size());
        for (int i = 0; i < values.length; i++) {
            if (i == values.length - 1 && expressions.get(i) instanceof Expression.Multiple last) {
                final Object[] rest = allValues(last);
                final Object[] all = lua.newList((long) i + rest.length);
                System.arraycopy(values, 0, all, 0, i);
                System.arraycopy(rest, 0, all, i, rest.length);
                return all;
            }
            values[i] = value(expressions.get(i));
        }
        return values;
    }
}
