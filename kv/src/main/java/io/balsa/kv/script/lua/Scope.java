package io.balsa.kv.script.lua;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/** Resolves the names of the function that is being parsed to slots and upvalues. */
final class Scope {
    private static final int MAX_LOCALS = 200;

    final @Nullable Scope outer;
    boolean hasVarargs;
    int openLoops;
    private final Budget budget;
    private final List<String> visible = new ArrayList<>();
    private final List<Expression.Variable> captures = new ArrayList<>();
    private int slots;

    Scope(@Nullable Scope outer, Budget budget) {
        this.outer = outer;
        this.budget = budget;
    }

    int nextSlot() {
        return visible.size();
    }

    /** Makes names visible, and returns the slot of the first. */
    int declare(List<String> names, int line) {
        visible.addAll(names);
        slots = Math.max(slots, visible.size());
        if (slots > MAX_LOCALS) {
            throw new LuaException("function has more than " + MAX_LOCALS + " local variables").at(line);
        }
        return visible.size() - names.size();
    }

    /** Hides the names from this slot on. */
    void release(int slot) {
        visible.subList(slot, visible.size()).clear();
    }

    Expression.Target resolve(String name, int line) {
        budget.step(1 + (visible.size() + captures.size()) / 4);
        final int slot = visible.lastIndexOf(name);
        if (slot >= 0) {
            return new Expression.Variable(name, slot, false);
        }
        if (outer != null && outer.resolve(name, line) instanceof Expression.Variable variable) {
            if (!captures.contains(variable)) {
                budget.allocate(32);
                captures.add(variable);
            }
            return new Expression.Variable(name, captures.indexOf(variable), true);
        }
        return new Expression.Global(name, line);
    }

    Expression.Definition define(int parameters, Statement body) {
        return new Expression.Definition(parameters, slots, List.copyOf(captures), body);
    }
}
