package io.balsa.kv.data;

import java.lang.management.ManagementFactory;

import com.sun.management.HotSpotDiagnosticMXBean;

/**
 * What the parts of the state take on the heap.
 *
 * @param nodeBytes   of one node of the tree of pairs
 * @param regionBytes of a region of the G1 collector, 0 with another one: an array of more than half a region gets
 *                    whole regions for itself
 */
public record HeapCost(int nodeBytes, long regionBytes) {
    /** Header and length of an array, as of most objects: less with the newest JVMs' options. */
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int OBJECT_HEADER_BYTES = 12;
    private static final int ALIGNMENT = 8;
    /** A header, two numbers and four references. */
    private static final int NODE_BYTES = 40;
    private static final int NODE_BYTES_WITH_LONG_REFERENCES = 56;
    /** Measured: the object, its two arrays, and its places in two tables. */
    private static final int SESSION_BYTES = 256;

    public static final HeapCost HERE = ofThisJvm();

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

    public long pair(int keyLength, int valueLength) {
        return nodeBytes + array(keyLength) + array(valueLength);
    }

    public long array(int length) {
        final long bytes = (long) ARRAY_HEADER_BYTES + length + ALIGNMENT - 1 & -ALIGNMENT;
        return regionBytes == 0 || bytes <= regionBytes / 2 ? bytes
            : (bytes + regionBytes - 1) / regionBytes * regionBytes;
    }

    /** Returns what an object takes that has so many references, and numbers of so many bytes. */
    public long object(int references, int numberBytes) {
        final long referenceBytes = nodeBytes == NODE_BYTES ? Integer.BYTES : Long.BYTES;
        return (OBJECT_HEADER_BYTES + references * referenceBytes + numberBytes + ALIGNMENT - 1) & -ALIGNMENT;
    }

    long sequenceNode() {
        return object(3, 2 * Integer.BYTES);
    }

    public static long sessions(int count) {
        return (long) count * SESSION_BYTES;
    }
}
