package io.balsa.mapreduce.data.input;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.mapreduce.InputFormat;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.compress.compressors.lz4.BlockLZ4CompressorInputStream;
import org.apache.commons.compress.compressors.snappy.SnappyCompressorInputStream;

/** The ways to pack a file that are unpacked while it is read, known by the file's first bytes. */
enum Packing {
    GZIP("1f8b08") {
        @Override
        InputStream open(InputStream packed, Window window) throws IOException {
            // The JDK's stream takes a later member that is damaged or cut off for the end of the file.
            return GzipCompressorInputStream.builder().setInputStream(new BufferedInputStream(packed, BUFFER))
                .setDecompressConcatenated(true).get();
        }
    },
    ZSTD("28b52ffd") {
        @Override
        InputStream open(InputStream packed, Window window) throws IOException {
            try {
                return new ZstdFrames(packed, window);
            } catch (final LinkageError e) {
                throw new IOException("its packing, zstd, cannot be read on this system; unpack it with 'zstd -d'", e);
            }
        }
    },
    /** As {@code pzstd} writes it: a frame that holds no text comes first. */
    ZSTD_FRAMES("502a4d18") {
        @Override
        InputStream open(InputStream packed, Window window) throws IOException {
            return ZSTD.open(packed, window);
        }
    },
    BZIP2("425a68") {
        @Override
        InputStream open(InputStream packed, Window window) throws IOException {
            return new BZip2CompressorInputStream(new BufferedInputStream(packed, BUFFER), true);
        }
    },
    XZ("fd377a585a00") {
        @Override
        InputStream open(InputStream packed, Window window) throws IOException {
            return new XzStreams(new BufferedInputStream(packed, BUFFER), window);
        }
    },
    /** This and the next two are Hadoop's. They have no magic number, so {@link #ofHadoop} tries them. */
    DEFLATE("") {
        @Override
        InputStream open(InputStream packed, Window window) {
            return new ZlibStreams(packed);
        }
    },
    SNAPPY("") {
        @Override
        InputStream open(InputStream packed, Window window) {
            return new HadoopBlocks(packed, chunk -> new SnappyCompressorInputStream(chunk, SNAPPY_WINDOW));
        }
    },
    LZ4("") {
        @Override
        InputStream open(InputStream packed, Window window) {
            return new HadoopBlocks(packed, BlockLZ4CompressorInputStream::new);
        }
    };

    private static final int BUFFER = 1 << 16;
    private static final int SNAPPY_WINDOW = 1 << 16;
    /** So much text does not come of other bytes by chance. */
    private static final int TRIAL_BYTES = 1 << 10;

    private final byte[] magic;

    Packing(String magic) {
        this.magic = HexFormat.of().parseHex(magic);
    }

    /** Returns the packing whose magic number begins {@code head}, if there is one. */
    static Optional<Packing> of(byte[] head) {
        for (final Packing packing : values()) {
            if (!packing.isOfHadoop() && Magic.begins(head, packing.magic) && (packing != BZIP2 || isBzip2(head))) {
                return Optional.of(packing);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the packing of Hadoop that unpacks {@code head}, if there is one. A job of whole files may want other
     * zlib data as it is, so there the file's suffix must agree.
     */
    static Optional<Packing> ofHadoop(String file, byte[] head, InputFormat format) {
        return Stream.of(DEFLATE, SNAPPY, LZ4)
            .filter(packing -> format != InputFormat.WHOLE_FILES || packing.isSuffixOf(file))
            .filter(packing -> packing.unpacks(file, head)).findFirst();
    }

    private boolean isSuffixOf(String file) {
        return file.endsWith("." + name().toLowerCase(Locale.ROOT));
    }

    boolean isOfHadoop() {
        return magic.length == 0;
    }

    private boolean unpacks(String file, byte[] head) {
        final boolean mayBegin = this == DEFLATE ? head.length > 0 && head[0] == 'x'
            : head.length == Integer.BYTES || (head.length > Integer.BYTES && head[Integer.BYTES] == 0);
        if (!mayBegin || Magic.isText(head)) {
            return false;
        }
        try (InputStream text = open(new ByteArrayInputStream(head), new Window(Window.Source.UNCOUNTED))) {
            // Blocks without text are only zeros, so the name has to tell.
            return text.readNBytes(TRIAL_BYTES).length > 0 || this == DEFLATE || isSuffixOf(file);
        } catch (final IOException other) {
            return false;
        }
    }

    /** Text may begin with the same letters: the block size follows, and the magic number of a block or the end. */
    private static boolean isBzip2(byte[] head) {
        return head.length > 4 && head[3] >= '1' && head[3] <= '9' && (head[4] == 0x31 || head[4] == 0x17);
    }

    /** Unpacks a file as it is read, with all that was appended to it; one that is cut off ends with an exception. */
    abstract InputStream open(InputStream packed, Window window) throws IOException;
}
