package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Holds the file of a {@link RecordedHistory}. Applications commit these files, so format 1 never changes, and later
 * versions of the kit must read it. Numbers are big endian, and a name is as {@link DataOutputStream#writeUTF} has it:
 *
 * <pre>
 *  file:  | "balsa history\n" | format 2 | body, in gzip |
 *  body:  | level 4 | hash version 4 | names 4 | name, version 4, for each | steps 4 | steps |
 *  step:  | kind 1 | value 8 | command | reply | state hash 8 | next timer 8 | state, as a {@link ByteDelta} |
 *  command, reply and state:  | length 4, or -1 for none | bytes |
 * </pre>
 *
 * @param names the {@linkplain io.balsa.raft.shared.StoredValues#names stored names}; empty for a machine of bytes
 * @param steps begin with {@code FOUNDING}. A step's log index is its place, counted from 1
 */
record HistoryFile(int level, int hashVersion, Map<String, Integer> names, List<Step> steps) {
    private static final byte[] MAGIC = "balsa history\n".getBytes(US_ASCII);
    private static final int FORMAT = 1;

    /** Names the kinds of calls, each with the byte that stands for it. */
    enum Kind {
        FOUNDING('F'), RAISE('R'), TIME('T'), DATE_AND_TIME('D'), COMMAND('C');

        private final char code;

        Kind(char code) {
            this.code = code;
        }
    }

    /** Holds one call of a machine. {@code value} is a version, a time in milliseconds, or the number of a command. */
    record Call(Kind kind, long value, Optional<byte[]> command) {
        boolean setsVersion() {
            return kind == Kind.FOUNDING || kind == Kind.RAISE;
        }
    }

    /** Holds a call and its results. {@code state} is relative to that of the step before. */
    record Step(Call call, Optional<byte[]> reply, long stateHash, long wakeAt, Optional<byte[]> state) {
    }

    /** Returns the oldest version that the recording release knew. */
    int firstVersion() {
        return (int) steps.getFirst().call.value;
    }

    /** Returns the newest version that the recording release knew. */
    int newestVersion() {
        return steps.stream().map(Step::call).filter(Call::setsVersion).mapToInt(call -> (int) call.value).max()
            .orElse(0);
    }

    void writeTo(Path file) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(MAGIC);
        new DataOutputStream(bytes).writeShort(FORMAT);
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(bytes))) {
            out.writeInt(level);
            out.writeInt(hashVersion);
            out.writeInt(names.size());
            for (final Map.Entry<String, Integer> name : new TreeMap<>(names).entrySet()) {
                out.writeUTF(name.getKey());
                out.writeInt(name.getValue());
            }
            out.writeInt(steps.size());
            for (final Step step : steps) {
                out.writeByte(step.call.kind.code);
                out.writeLong(step.call.value);
                writeBytes(step.call.command, out);
                writeBytes(step.reply, out);
                out.writeLong(step.stateHash);
                out.writeLong(step.wakeAt);
                writeBytes(step.state, out);
            }
        }
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, bytes.toByteArray());
    }

    private static void writeBytes(Optional<byte[]> bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.map(present -> present.length).orElse(-1));
        out.write(bytes.orElse(new byte[0]));
    }

    /** Reads a file, and throws {@code IOException} with its name and the remedy if that fails. */
    static HistoryFile read(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException(file.toAbsolutePath() + " does not exist: record it with the earlier release, and"
                + " commit it");
        }
        final DataInputStream header = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
        if (!Arrays.equals(header.readNBytes(MAGIC.length), MAGIC) || header.available() < Short.BYTES) {
            throw new IOException(file + " is no recorded history: name a file that recordIfAbsent has written");
        }
        final int format = header.readUnsignedShort();
        if (format != FORMAT) {
            throw new IOException(file + " has format " + format + ", and this test kit reads format " + FORMAT
                + ": use the version of Balsa that recorded it, or a later one");
        }
        // The checksum is at the end, so all is unpacked before anything is believed.
        try (GZIPInputStream body = new GZIPInputStream(header)) {
            return readBody(new DataInputStream(new ByteArrayInputStream(body.readAllBytes())));
        } catch (IOException damaged) {
            throw new IOException(file + " is damaged (" + damaged + "): check it out again, and keep your tools from"
                + " filtering this binary file", damaged);
        }
    }

    private static HistoryFile readBody(DataInputStream in) throws IOException {
        final int level = in.readInt();
        final int hashVersion = in.readInt();
        final Map<String, Integer> names = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.put(in.readUTF(), in.readInt());
        }
        final List<Step> steps = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            final int code = in.readByte();
            final Kind kind = Arrays.stream(Kind.values()).filter(one -> one.code == code).findFirst()
                .orElseThrow(() -> new IOException("a step of kind " + code));
            steps.add(new Step(new Call(kind, in.readLong(), readBytes(in)), readBytes(in), in.readLong(),
                in.readLong(), readBytes(in)));
        }
        return new HistoryFile(level, hashVersion, names, steps);
    }

    private static Optional<byte[]> readBytes(DataInputStream in) throws IOException {
        final int length = in.readInt();
        return length < 0 ? Optional.empty() : Optional.of(in.readNBytes(length));
    }
}
