package io.balsa.kv.script.lua;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

import org.jspecify.annotations.Nullable;

/** Computes a value. Operands are evaluated through the {@link Frame}, which counts steps and depth. */
sealed interface Expression {
    Object evaluate(Frame frame);

    /** Returns how an error message names this expression, or the empty string. */
    default String describe() {
        return "";
    }

    /** Gives any number of values at the end of a list. */
    sealed interface Multiple extends Expression {
        Object[] evaluateAll(Frame frame);

        @Override
        default Object evaluate(Frame frame) {
            return LuaValues.at(evaluateAll(frame), 0);
        }
    }

    /** Can stand on the left of an assignment. */
    sealed interface Target extends Expression {}

    record Literal(Object value) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            return value;
        }
    }

    record Varargs() implements Multiple {
        @Override
        public Object[] evaluateAll(Frame frame) {
            return frame.varargs;
        }
    }

    record Parenthesized(Expression inner) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            return frame.value(inner);
        }
    }

    record Variable(String name, int slot, boolean captured) implements Target {
        Frame.Cell cell(Frame frame) {
            return captured ? frame.upvalues[slot] : frame.locals[slot];
        }

        @Override
        public Object evaluate(Frame frame) {
            return cell(frame).value;
        }

        @Override
        public String describe() {
            return (captured ? "upvalue '" : "local '") + name + "'";
        }
    }

    record Global(String name, int line) implements Target {
        @Override
        public Object evaluate(Frame frame) {
            frame.lua.line = line;
            return frame.lua.global(name);
        }

        @Override
        public String describe() {
            return "global '" + name + "'";
        }
    }

    record Index(Expression table, Expression key, int line) implements Target {
        @Override
        public Object evaluate(Frame frame) {
            final Object target = frame.value(table);
            final Object name = frame.value(key);
            frame.lua.line = line;
            return frame.lua.index(target, name, table);
        }

        @Override
        public String describe() {
            return "field '" + (key instanceof Literal(String name) ? name : "?") + "'";
        }
    }

    record Call(Expression function, List<Expression> arguments, int line) implements Multiple {
        @Override
        public Object[] evaluateAll(Frame frame) {
            final Object callee = frame.value(function);
            final Object[] values = frame.values(arguments);
            frame.lua.line = line;
            return frame.lua.callFrom(function, callee, values);
        }
    }

    record MethodCall(Expression receiver, String name, List<Expression> arguments, int line) implements Multiple {
        @Override
        public Object[] evaluateAll(Frame frame) {
            final Object self = frame.value(receiver);
            frame.lua.line = line;
            final Object callee = frame.lua.index(self, name, receiver);
            final Object[] values = frame.lua.prepend(self, frame.values(arguments));
            frame.lua.line = line;
            if (callee == NIL) {
                throw new LuaException("attempt to call method '" + name + "' (a nil value)");
            }
            return frame.lua.call(callee, values);
        }
    }

    /** Defines a function; {@code captures} are its upvalues as the enclosing function sees them. */
    record Definition(int parameters, int slots, List<Variable> captures, Statement body) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            frame.budget.allocate(48L * (1 + captures.size()));
            final Frame.Cell[] upvalues = new Frame.Cell[captures.size()];
            Arrays.setAll(upvalues, i -> captures.get(i).cell(frame));
            return new Closure(this, upvalues);
        }
    }

    /** Holds one item of a table constructor; an item without a key takes the next index. */
    record Item(@Nullable Expression key, Expression value) {
    }

    record Constructor(List<Item> items, int line) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            final LuaTable table = new LuaTable(frame.budget);
            final List<Object> positional = new ArrayList<>();
            frame.budget.allocate(32L * items.size());
            for (Item item : items) {
                if (item.key() != null) {
                    final Object key = frame.value(item.key());
                    final Object value = frame.value(item.value());
                    frame.lua.line = line;
                    table.set(key, value, frame.budget);
                } else if (item == items.getLast() && item.value() instanceof Multiple last) {
                    Collections.addAll(positional, frame.allValues(last));
                } else {
                    positional.add(frame.value(item.value()));
                }
            }
            for (int i = 0; i < positional.size(); i++) {
                table.initialize(i + 1, positional.get(i), frame.budget);
            }
            return table;
        }
    }

    record Not(Expression operand) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            return !LuaValues.isTrue(frame.value(operand));
        }
    }

    record Length(Expression operand, int line) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            final Object value = frame.value(operand);
            frame.lua.line = line;
            return switch (value) {
                case String text -> (double) text.length();
                case LuaTable table -> (double) table.length();
                default -> throw Interpreter.wrongType("get length of", value, operand);
            };
        }
    }

    record Negation(Expression operand, int line) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            final Object value = frame.value(operand);
            if (LuaValues.number(value, frame.budget) instanceof Double number) {
                return -number;
            }
            frame.lua.line = line;
            final Object handler = frame.lua.metamethod(value, "__unm");
            if (handler == NIL) {
                throw Interpreter.wrongType("perform arithmetic on", value, operand);
            }
            return frame.lua.apply(handler, value, value);
        }
    }

    record Binary(Operator operator, Expression left, Expression right, int line) implements Expression {
        @Override
        public Object evaluate(Frame frame) {
            final Object a = frame.value(left);
            if (operator == (LuaValues.isTrue(a) ? Operator.OR : Operator.AND)) {
                return a;
            }
            return combine(frame.lua, a, frame.value(right));
        }

        private Object combine(Interpreter lua, Object a, Object b) {
            lua.line = line;
            return switch (operator) {
                case AND, OR -> b;
                case EQ -> lua.equal(a, b);
                case NE -> !lua.equal(a, b);
                case LT, LE -> lua.less(a, b, operator == Operator.LE);
                case GT, GE -> lua.less(b, a, operator == Operator.GE);
                case CONCAT -> concatenate(lua, a, b);
                case ADD -> calculate(lua, a, b, (x, y) -> x + y);
                case SUB -> calculate(lua, a, b, (x, y) -> x - y);
                case MUL -> calculate(lua, a, b, (x, y) -> x * y);
                case DIV -> calculate(lua, a, b, (x, y) -> x / y);
                case MOD -> calculate(lua, a, b, (x, y) -> x - Math.floor(x / y) * y);
                case POW -> calculate(lua, a, b, Math::pow);
            };
        }

        private Object calculate(Interpreter lua, Object a, Object b, DoubleBinaryOperator operation) {
            final Object first = LuaValues.number(a, lua.budget());
            if (first instanceof Double x && LuaValues.number(b, lua.budget()) instanceof Double y) {
                return operation.applyAsDouble(x, y);
            }
            return byMetamethod(lua, a, b, "perform arithmetic on", first != NIL);
        }

        private Object concatenate(Interpreter lua, Object a, Object b) {
            if (!LuaValues.isText(a) || !LuaValues.isText(b)) {
                return byMetamethod(lua, a, b, "concatenate", LuaValues.isText(a));
            }
            final String head = LuaValues.text(a, lua.budget());
            final String tail = LuaValues.text(b, lua.budget());
            lua.budget().allocateString((long) head.length() + tail.length());
            return head.concat(tail);
        }

        private Object byMetamethod(Interpreter lua, Object a, Object b, String operation, boolean leftFits) {
            final Object handler = lua.eitherMetamethod(a, b, operator.event);
            if (handler == NIL) {
                throw Interpreter.wrongType(operation, leftFits ? b : a, leftFits ? right : left);
            }
            return lua.apply(handler, a, b);
        }
    }
}
