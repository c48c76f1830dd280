package io.balsa.kv.script.lua;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds a Lua table: the keys 1 to n in a list, the others in the order of their insertion. A removed key keeps its
 * place, so a traversal can continue from it. A frozen table may be shared among runs and threads.
 */
@NullMarked
public final class LuaTable {
    private static final int TABLE_BYTES = 112;
    private static final int ELEMENT_BYTES = 32;
    private static final int FIELD_BYTES = 128;
    private static final int FIELDS_BYTES = 320;

    private final List<Object> elements = new ArrayList<>();
    private @Nullable Fields fields;
    private Object metatable = NIL;
    private boolean frozen;

    /** Replaces a Boolean as a key: its hash code is known, so a script could pick numbers that collide with it. */
    private enum Flag {
        FALSE, TRUE
    }

    private static final class Fields {
        /** Keys and values in turn. */
        final List<Object> pairs = new ArrayList<>();
        // HashMap stays logarithmic under collisions only among keys of one comparable class.
        private final Map<Object, Integer> ofStrings = new HashMap<>();
        private final Map<Object, Integer> ofOthers = new HashMap<>();

        /** Returns the index of the key's value in the pairs, or -1. */
        int find(Object key) {
            return (key instanceof String ? ofStrings : ofOthers).getOrDefault(canonical(key), -1);
        }

        void add(Object key, Object value) {
            pairs.add(key);
            (key instanceof String ? ofStrings : ofOthers).put(canonical(key), pairs.size());
            pairs.add(value);
        }

        Object remove(Object key) {
            final int at = find(key);
            return at < 0 ? NIL : pairs.set(at, NIL);
        }

        private static Object canonical(Object key) {
            if (key instanceof Boolean flag) {
                return flag ? Flag.TRUE : Flag.FALSE;
            }
            return key instanceof Double number && number == 0 ? (Object) 0.0 : key;
        }
    }

    public LuaTable(Budget budget) {
        budget.allocate(TABLE_BYTES);
    }

    /** Returns a table of one field. */
    public static LuaTable of(String name, Object value, Budget budget) {
        final LuaTable table = new LuaTable(budget);
        table.set(name, value, budget);
        return table;
    }

    public Object element(long index) {
        return index >= 1 && index <= elements.size() ? elements.get((int) index - 1) : lookUp((double) index);
    }

    /** Returns the value of a name that the caller fixes; keys that a script chooses go through {@link #get}. */
    public Object field(String name) {
        return lookUp(name);
    }

    public Object get(Object key, Budget budget) {
        final int index = index(key, budget);
        return index > 0 ? element(index) : lookUp(key);
    }

    public void set(Object key, Object value, Budget budget) {
        checkWritable();
        final int index = index(key, budget);
        if (index > 0 && index <= elements.size() + (value == NIL ? 0 : 1)) {
            initialize(index, value, budget);
            return;
        }
        if (key == NIL || key instanceof Double number && number.isNaN()) {
            throw new LuaException("table index is " + (key == NIL ? "nil" : "NaN"));
        }
        if (fields == null) {
            budget.allocate(FIELDS_BYTES);
            fields = new Fields();
        }
        final int at = fields.find(key);
        if (at >= 0) {
            fields.pairs.set(at, value);
        } else if (value != NIL) {
            budget.allocate(FIELD_BYTES);
            fields.add(key, value);
        }
    }

    /** Adds the next element to a new table; nil takes a place too. */
    public void append(Object value, Budget budget) {
        initialize(elements.size() + 1, value, budget);
    }

    /** Sets an element in the list or right after it. */
    void initialize(int index, Object value, Budget budget) {
        if (index <= elements.size()) {
            elements.set(index - 1, value);
            return;
        }
        Object next = value;
        do {
            budget.allocate(ELEMENT_BYTES);
            elements.add(next);
            next = fields == null ? NIL : fields.remove(elements.size() + 1.0);
        } while (next != NIL);
    }

    /** Returns what the operator {@code #} gives: 0 or the index of a value, with nil after it. */
    public int length() {
        int absent = elements.size();
        if (absent == 0 || elements.getLast() != NIL) {
            return absent;
        }
        int present = 0;
        while (absent - present > 1) {
            final int middle = (present + absent) >>> 1;
            if (element(middle) == NIL) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return present;
    }

    /** Returns the key after this one, the first after nil, and nil after the last. */
    public Object nextKey(Object key, Budget budget) {
        final int start = placeAfter(key, budget);
        final List<Object> pairs = fields == null ? List.of() : fields.pairs;
        Object found = NIL;
        int place = start;
        for (; found == NIL && place < elements.size() + pairs.size() / 2; place++) {
            final int pair = 2 * (place - elements.size());
            if ((pair < 0 ? elements.get(place) : pairs.get(pair + 1)) != NIL) {
                found = pair < 0 ? (Object) (place + 1.0) : pairs.get(pair);
            }
        }
        budget.step(1 + (place - start) / 8);
        return found;
    }

    /** Returns the keys in the order of a traversal. */
    public List<Object> keys(Budget budget) {
        final List<Object> keys = new ArrayList<>();
        for (Object key = nextKey(NIL, budget); key != NIL; key = nextKey(key, budget)) {
            budget.allocate(ELEMENT_BYTES);
            keys.add(key);
        }
        return keys;
    }

    /** Returns a table or nil. */
    public Object metatable() {
        return metatable;
    }

    public void setMetatable(Object tableOrNil) {
        checkWritable();
        metatable = tableOrNil;
    }

    /** Refuses all later changes, and returns this table. */
    public LuaTable freeze() {
        frozen = true;
        return this;
    }

    private int placeAfter(Object key, Budget budget) {
        final int index = index(key, budget);
        if (key == NIL || index > 0 && index <= elements.size()) {
            return index;
        }
        final int at = fields == null ? -1 : fields.find(key);
        if (at < 0) {
            throw LuaException.of("invalid key to 'next'");
        }
        return elements.size() + at / 2 + 1;
    }

    private Object lookUp(Object key) {
        if (fields == null) {
            return NIL;
        }
        final int at = fields.find(key);
        return at < 0 ? NIL : fields.pairs.get(at);
    }

    private void checkWritable() {
        if (frozen) {
            throw new LuaException("Attempt to modify a readonly table");
        }
    }

    /** Counts the look-up of a key, and returns the key as an int, or 0. */
    private static int index(Object key, Budget budget) {
        if (key instanceof String text) {
            budget.scan(text.length());
        }
        return key instanceof Double number && number == number.intValue() ? number.intValue() : 0;
    }
}
