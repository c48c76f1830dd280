package io.balsa.raft;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;

/** Remembers the index of every command, and carries as many bytes beside as it is told to. */
final class Ledger implements StateMachine<Long> {
    private final int ballast;
    /** The state. */
    private List<Long> entries = new ArrayList<>();
    private int fill;

    /** What this process was shown since it started, restored states left out. */
    final List<Long> applied = new ArrayList<>();
    int restored;
    int released;
    boolean freezes = true;
    boolean canWait = true;
    RuntimeException thrownByFreeze;
    Throwable thrownByView;
    Throwable thrownByRestore;
    boolean hasHash = true;
    long hashIsOffBy;
    Runnable whileWriting = () -> {};

    Ledger(int ballast) {
        this.ballast = ballast;
    }

    /** Its ballast is another than that of members with equal entries: only a digest of the bytes sees it. */
    void fillWith(int other) {
        fill = other;
    }

    List<Long> entries() {
        return entries;
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        applied.add(index);
        entries.add(index);
        return index;
    }

    @Override
    public long stateHash() {
        return hasHash ? 1 + entries.hashCode() + hashIsOffBy : NO_HASH;
    }

    @Override
    public Optional<View> freeze() {
        if (thrownByFreeze != null) {
            throw thrownByFreeze;
        }
        return freezes ? Optional.of(viewOf(List.copyOf(entries))) : Optional.empty();
    }

    private View viewOf(List<Long> frozen) {
        final View writer = writerOf(frozen);
        return new View() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                writer.writeTo(out);
            }

            @Override
            public boolean canWait() {
                return canWait;
            }

            @Override
            public void release() {
                released++;
            }
        };
    }

    private View writerOf(List<Long> frozen) {
        return stream -> {
            whileWriting.run();
            if (thrownByView != null) {
                LangUtil.rethrowUnchecked(thrownByView);
            }
            final DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(frozen.size());
            for (final long index : frozen) {
                out.writeLong(index);
            }
            for (int i = 0; i < ballast; i++) {
                out.writeByte(i * 31 + fill);
            }
        };
    }

    /** What a view of this wrote. */
    static List<Long> entriesIn(InputStream state) throws IOException {
        final DataInputStream in = new DataInputStream(state);
        final List<Long> read = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            read.add(in.readLong());
        }
        return read;
    }

    @Override
    public void restore(InputStream state) throws IOException {
        if (thrownByRestore != null) {
            LangUtil.rethrowUnchecked(thrownByRestore);
        }
        entries = entriesIn(state);
        restored++;
    }
}
