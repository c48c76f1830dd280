package io.balsa.kv.script.lua;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.List;

/** Changes variables or directs the flow of a function. */
sealed interface Statement {
    Flow execute(Frame frame);

    /** Says where execution continues. */
    enum Flow {
        NEXT, BREAK, RETURN;

        Flow afterLoop() {
            return this == RETURN ? RETURN : NEXT;
        }
    }

    record Block(List<Statement> statements) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            frame.budget.enter();
            Flow flow = Flow.NEXT;
            for (int i = 0; flow == Flow.NEXT && i < statements.size(); i++) {
                flow = statements.get(i).execute(frame);
            }
            frame.budget.leave();
            return flow;
        }
    }

    record Declaration(int firstSlot, int count, List<Expression> values) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            frame.declare(firstSlot, count, frame.values(values));
            return Flow.NEXT;
        }
    }

    record LocalFunction(int slot, Expression definition) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            frame.declare(slot, 1);
            frame.locals[slot].value = frame.value(definition);
            return Flow.NEXT;
        }
    }

    /** Evaluates all tables, keys and values before the first store, as {@code i, t[i] = i + 1, 0} needs it. */
    record Assignment(List<Expression.Target> targets, List<Expression> sources, int line) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            final Object[] places = frame.lua.newList(2L * targets.size());
            for (int i = 0; i < targets.size(); i++) {
                if (targets.get(i) instanceof Expression.Index index) {
                    places[2 * i] = frame.value(index.table());
                    places[2 * i + 1] = frame.value(index.key());
                }
            }
            final Object[] values = frame.values(sources);
            frame.lua.line = line;
            for (int i = targets.size() - 1; i >= 0; i--) {
                final Object value = LuaValues.at(values, i);
                switch (targets.get(i)) {
                    case Expression.Variable variable -> variable.cell(frame).value = value;
                    case Expression.Global global -> frame.lua.setGlobal(global.name(), value);
                    case Expression.Index at -> frame.lua.store(places[2 * i], places[2 * i + 1], value, at.table());
                }
            }
            return Flow.NEXT;
        }
    }

    record Invocation(Expression.Multiple call) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            frame.allValues(call);
            return Flow.NEXT;
        }
    }

    record Branch(Expression condition, Statement body) {
    }

    record If(List<Branch> branches) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            for (Branch branch : branches) {
                if (LuaValues.isTrue(frame.value(branch.condition()))) {
                    return branch.body().execute(frame);
                }
            }
            return Flow.NEXT;
        }
    }

    record While(Expression condition, Statement body) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            Flow flow = Flow.NEXT;
            while (flow == Flow.NEXT && LuaValues.isTrue(frame.value(condition))) {
                flow = body.execute(frame);
            }
            return flow.afterLoop();
        }
    }

    record Repeat(Statement body, Expression until) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            Flow flow;
            do {
                flow = body.execute(frame);
            } while (flow == Flow.NEXT && !LuaValues.isTrue(frame.value(until)));
            return flow.afterLoop();
        }
    }

    record NumericFor(int slot, Expression from, Expression to, Expression by, Statement body, int line)
        implements Statement {
        @Override
        public Flow execute(Frame frame) {
            final double first = number(frame, from, "initial value");
            final double limit = number(frame, to, "limit");
            final double step = number(frame, by, "step");
            Flow flow = Flow.NEXT;
            for (double i = first; flow == Flow.NEXT && (step > 0 ? i <= limit : i >= limit); i += step) {
                frame.locals[slot] = new Frame.Cell(i);
                flow = body.execute(frame);
            }
            return flow.afterLoop();
        }

        private double number(Frame frame, Expression expression, String role) {
            if (LuaValues.number(frame.value(expression), frame.budget) instanceof Double number) {
                return number;
            }
            frame.lua.line = line;
            throw new LuaException("'for' " + role + " must be a number");
        }
    }

    record GenericFor(int firstSlot, int count, List<Expression> sources, Statement body, int line)
        implements Statement {
        @Override
        public Flow execute(Frame frame) {
            final Object[] iterator = frame.values(sources);
            Object control = LuaValues.at(iterator, 2);
            Flow flow = Flow.NEXT;
            while (flow == Flow.NEXT) {
                frame.lua.line = line;
                final Object[] values = frame.lua.call(LuaValues.at(iterator, 0), LuaValues.at(iterator, 1), control);
                control = LuaValues.at(values, 0);
                if (control == NIL) {
                    break;
                }
                frame.declare(firstSlot, count, values);
                flow = body.execute(frame);
            }
            return flow.afterLoop();
        }
    }

    record Return(List<Expression> values) implements Statement {
        @Override
        public Flow execute(Frame frame) {
            frame.results = frame.values(values);
            return Flow.RETURN;
        }
    }

    record Break() implements Statement {
        @Override
        public Flow execute(Frame frame) {
            return Flow.BREAK;
        }
    }
}
