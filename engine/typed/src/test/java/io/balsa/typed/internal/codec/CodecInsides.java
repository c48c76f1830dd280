package io.balsa.typed.internal.codec;

import java.util.LinkedList;
import java.util.List;
import java.util.Queue;

/** Lets the tests of other packages reach what the codec keeps to its own. */
public final class CodecInsides {
    public static final int USES_BEFORE_COMPILING = RecordShape.USES_BEFORE_COMPILING;

    private CodecInsides() {
    }

    public static void compile(RecordShape shape) {
        shape.compile();
    }

    public static boolean isCompiled(RecordShape shape) {
        return shape.isCompiled();
    }

    /** Returns the elements as a record's constructor gets them for a {@code Deque}, seen as a list. */
    public static List<String> guardedList(List<String> elements) {
        return guarded(elements);
    }

    public static Queue<String> guardedQueue(List<String> elements) {
        return guarded(elements);
    }

    private static GuardedDeque<String> guarded(List<String> elements) {
        return new GuardedDeque<>(new LinkedList<>(elements), new CopyGuard());
    }
}
