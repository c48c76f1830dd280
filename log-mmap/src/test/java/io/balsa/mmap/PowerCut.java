package io.balsa.mmap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.mmap.internal.disk.RealDisk;
import org.agrona.BitUtil;

/**
 * Lies under everything in one node's directory and knows what a power cut would leave of it: of each file the bytes
 * that were forced, and of each sector written since the old ones or the new ones, as chance has it; of each
 * directory the names as they were when it was forced, and of each change since that it was made, or not.
 *
 * <p>What a failed force should have written stays in the cache and passes for written: the disk does not hold it, and
 * another force leaves it out, unless it was written to meanwhile. So it is on ext4.
 *
 * <p>Once the power is off every call fails, as it would for the threads of a process that is no more.
 */
public final class PowerCut extends PlainDisk {
    private static final int PAGE = 4096;
    private static final int SECTOR = 512;

    /** What is known of one file, whatever its name. */
    private static final class Content {
        private byte[] forced = {};
        /** By number, the pages that a failed force left out, as they were then. */
        private final Map<Integer, byte[]> leftOut = new HashMap<>();

        /** Whether a page passes for written although the disk has an older one. */
        private boolean isLeftOut(int page, byte[] current) {
            final byte[] then = leftOut.get(page);
            return then != null && Arrays.equals(then, pageOf(current, page));
        }

        private void force(byte[] current) {
            forced = Arrays.copyOf(forced, current.length);
            force(current, 0, current.length);
        }

        private void force(byte[] current, int from, int to) {
            forced = Arrays.copyOf(forced, Math.max(forced.length, to));
            for (int page = from / PAGE; page * PAGE < to; page++) {
                if (!isLeftOut(page, current)) {
                    final byte[] written = pageOf(current, page);
                    System.arraycopy(written, 0, forced, page * PAGE, Math.min(PAGE, forced.length - page * PAGE));
                    leftOut.remove(page);
                }
            }
        }

        private void leaveOut(byte[] current, int from, int to) {
            for (int page = from / PAGE; page * PAGE < Math.min(to, current.length); page++) {
                if (!Arrays.equals(pageOf(current, page), pageOf(forced, page))) {
                    leftOut.put(page, pageOf(current, page));
                }
            }
        }

        /** Returns the forced bytes, with zeros up to the file's present length. */
        private byte[] padded(byte[] current) {
            return Arrays.copyOf(forced, Math.max(forced.length, current.length));
        }

        private static byte[] pageOf(byte[] bytes, int page) {
            return page * PAGE < bytes.length ? Arrays.copyOfRange(bytes, page * PAGE, (page + 1) * PAGE)
                : new byte[PAGE];
        }
    }

    private final Path dir;
    private final RandomGenerator random;
    private final Map<Object, Content> byInode = new HashMap<>();
    private final Map<FileChannel, Path> open = new HashMap<>();
    private final Map<Path, Map<Path, Content>> durableNames = new HashMap<>();
    private int callsLeft = Integer.MAX_VALUE;
    private Path image;
    private boolean off;
    private boolean forceFails;
    private boolean forceLies;

    /** All that is there now has been there for long. */
    public PowerCut(Path dir, RandomGenerator random) throws IOException {
        this.dir = dir;
        this.random = random;
        try (Stream<Path> tree = Files.walk(dir)) {
            for (final Path path : tree.toList()) {
                if (Files.isDirectory(path)) {
                    durableNames.put(path, names(path));
                } else {
                    content(path).forced = Files.readAllBytes(path);
                }
            }
        }
    }

    /** The power fails now; {@code target} becomes the directory as it is found afterwards. */
    synchronized void cut(Path target) throws IOException {
        image = target;
        look(target);
        off = true;
    }

    /** Makes {@code target} the directory as it would be found if the power failed now. */
    public synchronized void look(Path target) throws IOException {
        leave(dir, target, random::nextBoolean, this::torn);
    }

    /** As {@link #look}, in an extreme case: only forced bytes are left, and either all changes of names or none. */
    public synchronized void lookAtForced(Path target, boolean keepsNewNames) throws IOException {
        leave(dir, target, () -> keepsNewNames, Content::padded);
    }

    /** The cache, short of memory, drops what passes for written. */
    synchronized void dropCache() {
        try (Stream<Path> tree = Files.walk(dir)) {
            for (final Path file : tree.filter(Files::isRegularFile).toList()) {
                final Content content = content(file);
                final byte[] current = Files.readAllBytes(file);
                for (final int page : content.leftOut.keySet()) {
                    if (content.isLeftOut(page, current)) {
                        Directories.overwrite(file, (long) page * PAGE, Content.pageOf(content.forced, page));
                    }
                }
                content.leftOut.clear();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next force fails, of whichever file. */
    public synchronized void failForce() {
        forceFails = true;
    }

    /** Whether forces report that they have done what they have not, as a disk may that is about to fail one. */
    synchronized void lie(boolean lies) {
        forceLies = lies;
    }

    private boolean failsNow() {
        final boolean fails = forceFails;
        forceFails = false;
        return fails;
    }

    /** The power fails at the {@code calls}-th call from now. */
    synchronized void cutWithin(int calls, Path target) {
        callsLeft = calls;
        image = target;
    }

    /** It does not fail then any more, unless it has failed already. */
    synchronized boolean staysOn() {
        callsLeft = Integer.MAX_VALUE;
        return !off;
    }

    synchronized boolean isOff() {
        return off;
    }

    private void onCall() throws IOException {
        if (!off && --callsLeft < 0) {
            cut(image);
        }
        if (off) {
            throw new IOException("the power is off");
        }
    }

    private Map<Path, Content> names(Path directory) throws IOException {
        while (true) {
            try {
                return namesNow(directory);
            } catch (NoSuchFileException renamed) {
                // a segment was taken into use in between: as if the directory had been looked at a moment later
            }
        }
    }

    private Map<Path, Content> namesNow(Path directory) throws IOException {
        final Map<Path, Content> names = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (final Path file : files.toList()) {
                names.put(file, Files.isDirectory(file) ? null : content(file));
            }
        }
        return names;
    }

    private Content content(Path file) throws IOException {
        return byInode.computeIfAbsent(Files.getAttribute(file, "unix:ino"), inode -> new Content());
    }

    private void leave(Path from, Path to, BooleanSupplier keepsNewName, BiFunction<Content, byte[], byte[]> bytesLeft)
        throws IOException {
        Files.createDirectories(to);
        final Map<Path, Content> durable = durableNames.getOrDefault(from, Map.of());
        final Map<Path, Content> current = names(from);
        final TreeSet<Path> all = new TreeSet<>(durable.keySet());
        all.addAll(current.keySet());
        for (final Path path : all) {
            final boolean isNow = current.containsKey(path);
            final boolean same = isNow && durable.containsKey(path) && durable.get(path) == current.get(path);
            final boolean takesNew = same || keepsNewName.getAsBoolean();
            final Path target = to.resolve(path.getFileName());
            if (takesNew && isNow) {
                if (Files.isSymbolicLink(path)) {
                    Files.createSymbolicLink(/* link= */ target, /* target= */ Files.readSymbolicLink(path));
                } else if (Files.isDirectory(path)) {
                    leave(path, target, keepsNewName, bytesLeft);
                } else {
                    Files.write(target, bytesLeft.apply(current.get(path), Files.readAllBytes(path)));
                }
            } else if (!takesNew && durable.get(path) != null) {
                Files.write(target, durable.get(path).forced);
            }
        }
    }

    private byte[] torn(Content content, byte[] current) {
        final byte[] left = content.padded(current);
        for (int page = 0; page * PAGE < current.length; page++) {
            if (random.nextBoolean() && !content.isLeftOut(page, current)) {
                final boolean isWhole = random.nextInt(4) > 0;
                for (int at = page * PAGE; at < Math.min((page + 1) * PAGE, current.length); at += SECTOR) {
                    if (isWhole || random.nextBoolean()) {
                        System.arraycopy(current, at, left, at, Math.min(SECTOR, current.length - at));
                    }
                }
            }
        }
        return left;
    }

    @Override
    public synchronized FileChannel open(Path file, OpenOption... options) throws IOException {
        onCall();
        final boolean isNew = !Files.exists(file);
        final FileChannel channel = FileChannel.open(file, options);
        if (isNew) {
            byInode.put(Files.getAttribute(file, "unix:ino"), new Content());
        }
        open.put(channel, file);
        return channel;
    }

    @Override
    public synchronized void preallocate(Path file, long bytes) throws IOException {
        onCall();
        RealDisk.REAL.preallocate(file, bytes);
        byInode.put(Files.getAttribute(file, "unix:ino"), new Content());
    }

    @Override
    public synchronized void force(FileChannel channel, boolean metaData) throws IOException {
        onCall();
        if (failsNow()) {
            forceFailed(channel, 0, Integer.MAX_VALUE);
            throw new IOException("planted: input/output error");
        }
        if (forceLies) {
            forceFailed(channel, 0, Integer.MAX_VALUE);
            return;
        }
        channel.force(metaData);
        final Path file = open.get(channel);
        try {
            content(file).force(Files.readAllBytes(file));
        } catch (NoSuchFileException renamedOrDeleted) {
            throw new UncheckedIOException("forced under another name: " + file, renamedOrDeleted);
        }
    }

    @Override
    synchronized void forceFailed(FileChannel channel, int from, int to) throws IOException {
        final Path file = open.get(channel);
        if (!off && Files.exists(file)) {
            content(file).leaveOut(Files.readAllBytes(file), from, to);
        }
    }

    @Override
    public synchronized int write(FileChannel channel, ByteBuffer source, long position) throws IOException {
        final int written = channel.write(source, position);
        final Path file = open.get(channel);
        if (!off && Files.exists(file)) {
            final Map<Integer, byte[]> leftOut = content(file).leftOut;
            for (long page = position / PAGE; page * PAGE < position + written; page++) {
                leftOut.remove((int) page); // it is to be written again
            }
        }
        return written;
    }

    @Override
    public synchronized MappedByteBuffer map(FileChannel channel, long bytes) throws IOException {
        onCall();
        return RealDisk.REAL.map(channel, bytes);
    }

    @Override
    public synchronized void forceWritten(FileChannel channel, int from, int to) throws IOException {
        final Path file = open.get(channel);
        onCall();
        if (failsNow()) {
            forceFailed(channel, from, to);
            throw new IOException("planted: input/output error");
        }
        if (forceLies) {
            forceFailed(channel, from, to);
            return;
        }
        channel.force(false);
        content(file).force(Files.readAllBytes(file), from, to);
    }

    @Override
    public synchronized void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to)
        throws IOException {
        onCall();
        if (failsNow()) {
            forceFailed(channel, from, to);
            throw new IOException("planted: input/output error");
        }
        if (forceLies) {
            forceFailed(channel, from, to);
            return;
        }
        RealDisk.REAL.forcePart(channel, mapped, from, to);
        final int end = Math.min(BitUtil.align(to, PAGE), mapped.capacity());
        final byte[] current = new byte[end];
        mapped.get(from - from % PAGE, current, from - from % PAGE, end - (from - from % PAGE));
        content(open.get(channel)).force(current, from, end);
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        onCall();
        RealDisk.REAL.rename(from, to);
    }

    @Override
    public synchronized boolean delete(Path file) throws IOException {
        onCall();
        if (Files.exists(file)) {
            byInode.remove(Files.getAttribute(file, "unix:ino"));
        }
        return RealDisk.REAL.delete(file);
    }

    @Override
    public synchronized void forceDirectory(Path directory) throws IOException {
        onCall();
        RealDisk.REAL.forceDirectory(directory);
        final Path withoutLinks = dir.resolve(dir.toRealPath().relativize(directory.toRealPath()));
        durableNames.put(withoutLinks, names(withoutLinks));
    }
}
