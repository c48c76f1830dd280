package io.balsa.kv.data;

import java.lang.management.ManagementFactory;

import com.sun.management.HotSpotDiagnosticMXBean;

/**
 * Estimates the heap bytes of the parts of the state.
 *
 * @param nodeBytes   the size of one node of the tree of keys
 * @param regionBytes the size of a G1 region, or 0 with another collector; an array of more than half a region gets
 *                    whole regions for itself
 */
public record HeapCost(int nodeBytes, long regionBytes) {
    /** The size of an array's header, including its length. Compact object headers make it smaller. */
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int OBJECT_HEADER_BYTES = 12;
    private static final int ALIGNMENT = 8;
    /** The size of a tree node, which has a header, two numbers and four compressed references. */
    private static final int NODE_BYTES = 40;
    private static final int NODE_BYTES_WITH_LONG_REFERENCES = 56;
    /** The measured size of a session, with its two arrays and its entries in two tables. */
    private static final int SESSION_BYTES = 256;

    /** The costs in this JVM. */
    public static final HeapCost HERE = ofThisJvm();

    /** Reads the sizes from HotSpot's options. On another JVM it assumes long references and no regions. */
    private static HeapCost ofThisJvm() {
        try {
            final HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            final boolean compressed = Boolean.parseBoolean(jvm.getVMOption("UseCompressedOops").getValue());
            final boolean g1 = Boolean.parseBoolean(jvm.getVMOption("UseG1GC").getValue());
            return new HeapCost(compressed ? NODE_BYTES : NODE_BYTES_WITH_LONG_REFERENCES,
                g1 ? Long.parseLong(jvm.getVMOption("G1HeapRegionSize").getValue()) : 0);
        } catch (IllegalArgumentException | NullPointerException anotherJvm) { // without such options, or the bean
            return new HeapCost(NODE_BYTES_WITH_LONG_REFERENCES, 0);
        }
    }

    public long pair(byte[] key, byte[] value) {
        return pair(key.length, value.length);
    }

    /** Returns the heap bytes of a key and a value of these lengths, with their tree node. */
    public long pair(int keyLength, int valueLength) {
        return nodeBytes + array(keyLength) + array(valueLength);
    }

    /** Returns the heap bytes of a byte array of {@code length}, with its header and padding. */
    public long array(int length) {
        final long bytes = (long) ARRAY_HEADER_BYTES + length + ALIGNMENT - 1 & -ALIGNMENT;
        return regionBytes == 0 || bytes <= regionBytes / 2 ? bytes
            : (bytes + regionBytes - 1) / regionBytes * regionBytes;
    }

    /** Returns the heap bytes of an object with so many {@code references} and {@code numberBytes} of primitives. */
    public long object(int references, int numberBytes) {
        final long referenceBytes = nodeBytes == NODE_BYTES ? Integer.BYTES : Long.BYTES;
        return (OBJECT_HEADER_BYTES + references * referenceBytes + numberBytes + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /** Returns the heap bytes of one node of the tree of a {@code Sequence}, without the element that it holds. */
    long sequenceNode() {
        return object(3, 2 * Integer.BYTES);
    }

    /** Returns the heap bytes of {@code count} sessions, without their replies. */
    public static long sessions(int count) {
        return (long) count * SESSION_BYTES;
    }
}
