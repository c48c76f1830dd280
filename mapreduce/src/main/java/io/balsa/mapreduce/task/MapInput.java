package io.balsa.mapreduce.task;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists what one map task reads: a piece of a large file, or several small files.
 *
 * @param splits at least one, in the order in which they are read
 */
public record MapInput(List<Split> splits) {
    public MapInput {
        splits = List.copyOf(splits);
        if (splits.isEmpty()) {
            throw new IllegalArgumentException("a map needs a split");
        }
    }

    public static MapInput of(Split split) {
        return new MapInput(List.of(split));
    }

    /** Names the files for a message. */
    public String describe() {
        return splits.getFirst().file() + (splits.size() == 1 ? "" : " to " + splits.getLast().file());
    }

    /**
     * Returns bytes that {@link #decode} reads on any computer. Jobs store them, so their format belongs to a level.
     */
    public byte[] encode() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(splits.size());
            for (final Split split : splits) {
                out.writeUTF(split.file());
                out.writeLong(split.from());
                out.writeLong(split.to());
                out.writeBoolean(split.stamp().isPresent());
                if (split.stamp().isPresent()) {
                    write(split.stamp().get(), out);
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("the name of an input is longer than 64 KiB", e);
        }
        return bytes.toByteArray();
    }

    private static void write(FileStamp stamp, DataOutputStream out) throws IOException {
        out.writeLong(stamp.length());
        out.writeLong(stamp.modified());
        out.writeLong(stamp.inode());
        out.writeLong(stamp.changed());
        out.writeInt(stamp.head());
        out.writeInt(stamp.tail());
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws IOException if the bytes end early
     */
    public static MapInput decode(byte[] bytes) throws IOException {
        final DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        final List<Split> splits = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            splits.add(new Split(in.readUTF(), in.readLong(), in.readLong(),
                in.readBoolean() ? Optional.of(readStamp(in)) : Optional.empty()));
        }
        return new MapInput(splits);
    }

    private static FileStamp readStamp(DataInputStream in) throws IOException {
        return new FileStamp(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readInt(), in.readInt());
    }
}
