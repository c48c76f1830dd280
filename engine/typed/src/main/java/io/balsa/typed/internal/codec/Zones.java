package io.balsa.typed.internal.codec;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamConstants;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRulesException;
import java.util.function.Supplier;

import io.balsa.raft.shared.MemberLacks;

/**
 * Makes zones and zoned times as they were stored, whatever this JVM's tables of zones say. Members and replays then
 * see the same value before and after an update of the JDK.
 *
 * <p>The JDK's factories consult the tables, and only its documented serialized form is read without them. So where
 * the tables disagree, this class builds that form from the decoded fields. No stored byte reaches the stream as it is.
 */
public final class Zones {
    /** The class that stands for each value of {@code java.time} in a stream, and the codes of its types. */
    private static final String PROXY = "java.time.Ser";
    private static final long PROXY_VERSION = -7683839454370182990L;
    private static final int ZONED_DATE_TIME = 6;
    private static final int REGION = 7;
    /** Stands in place of an offset's quarter hours, and announces its seconds. */
    private static final int OFFSET_IN_SECONDS = 127;
    /** Replaces {@code jdk.serialFilter} for one stream. */
    private static final ObjectInputFilter ONLY_TIMES = ObjectInputFilter.Config.createFilter("java.time.*;!*");
    private static final ThreadLocal<Boolean> REFUSES_UNKNOWN = ThreadLocal.withInitial(() -> false);

    private interface Fields {
        void writeTo(DataOutput out) throws IOException;
    }

    private Zones() {
    }

    /**
     * Runs a decoding that throws for a zone which this JVM lacks. It suits bytes that have not yet entered the log:
     * no member may know their zone, and arithmetic with it would then stop all.
     */
    public static <T> T onlyKnown(Supplier<T> decoding) {
        REFUSES_UNKNOWN.set(true);
        try {
            return decoding.get();
        } finally {
            REFUSES_UNKNOWN.set(false);
        }
    }

    /** Returns the zone with this id. If the tables lack it, its {@code getRules} throws. */
    public static ZoneId zone(String id) {
        try {
            return ZoneId.of(id);
        } catch (ZoneRulesException unknown) {
            if (REFUSES_UNKNOWN.get()) {
                throw new IllegalArgumentException(
                    "the JDK " + Runtime.version() + " of this member lacks the time zone " + id, unknown);
            }
            return (ZoneId) deserialize(id, out -> writeRegion(out, id));
        }
    }

    /** Returns the time with exactly these fields, unless the zone is itself another offset. */
    public static ZonedDateTime time(LocalDateTime local, ZoneOffset offset, String zoneId) {
        final ZoneId zone = zone(zoneId);
        if (zone instanceof ZoneOffset || hasOffset(zone, local, offset)) {
            return ZonedDateTime.ofInstant(local, offset, zone);
        }
        return (ZonedDateTime) deserialize(zoneId, out -> {
            out.writeByte(ZONED_DATE_TIME);
            out.writeInt(local.getYear());
            out.writeByte(local.getMonthValue());
            out.writeByte(local.getDayOfMonth());
            out.writeByte(local.getHour());
            out.writeByte(local.getMinute());
            out.writeByte(local.getSecond());
            out.writeInt(local.getNano());
            out.writeByte(OFFSET_IN_SECONDS);
            out.writeInt(offset.getTotalSeconds());
            writeRegion(out, zoneId);
        });
    }

    private static boolean hasOffset(ZoneId zone, LocalDateTime local, ZoneOffset offset) {
        try {
            return zone.getRules().isValidOffset(local, offset);
        } catch (ZoneRulesException unknown) {
            return false;
        }
    }

    private static void writeRegion(DataOutput out, String id) throws IOException {
        out.writeByte(REGION);
        out.writeUTF(id);
    }

    private static Object deserialize(String zoneId, Fields fields) {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(streamOf(fields)))) {
            in.setObjectInputFilter(ONLY_TIMES);
            return in.readObject();
        } catch (InvalidClassException | ClassNotFoundException | IllegalStateException refused) {
            throw new MemberLacks("the JDK " + Runtime.version() + " has other rules for the time zone " + zoneId
                + ", or none, and its jdk.serialFilterFactory refuses java.time.*", refused);
        } catch (IOException e) {
            throw new IllegalArgumentException("the id of a time zone is too long", e);
        }
    }

    /** Returns a stream with one object, by section 6.4 of the Java Object Serialization Specification. */
    private static byte[] streamOf(Fields fields) throws IOException {
        final ByteArrayOutputStream block = new ByteArrayOutputStream();
        fields.writeTo(new DataOutputStream(block));
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(ObjectStreamConstants.STREAM_MAGIC);
        out.writeShort(ObjectStreamConstants.STREAM_VERSION);
        out.writeByte(ObjectStreamConstants.TC_OBJECT);
        out.writeByte(ObjectStreamConstants.TC_CLASSDESC);
        out.writeUTF(PROXY);
        out.writeLong(PROXY_VERSION);
        out.writeByte(ObjectStreamConstants.SC_EXTERNALIZABLE | ObjectStreamConstants.SC_BLOCK_DATA);
        out.writeShort(0); // no fields
        out.writeByte(ObjectStreamConstants.TC_ENDBLOCKDATA);
        out.writeByte(ObjectStreamConstants.TC_NULL); // no superclass
        out.writeByte(ObjectStreamConstants.TC_BLOCKDATALONG);
        out.writeInt(block.size());
        block.writeTo(out);
        out.writeByte(ObjectStreamConstants.TC_ENDBLOCKDATA);
        return bytes.toByteArray();
    }
}
