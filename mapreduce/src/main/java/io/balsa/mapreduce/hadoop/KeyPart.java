package io.balsa.mapreduce.hadoop;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects a part of a key, as one {@code -k} of Hadoop's partitioner and comparator does. Fields and bytes count
 * from 1.
 *
 * @param lastField 0 for the end of the key
 * @param lastByte  0 for the end of the field
 */
public record KeyPart(Separator separator, int firstField, int firstByte, int lastField, int lastByte, boolean numeric,
                      boolean reverse) {
    /** The {@link #from} of a part that the key lacks. */
    public static final int MISSING = -1;

    private static final Pattern OPTION = Pattern.compile("\\s*(?:-(?<all>nr|n|r)|-k\\s*(?<field>[1-9]\\d{0,8})"
        + "(?:\\.(?<byte>[1-9]\\d{0,8}))?(?<order>[nr]*)"
        + "(?:,(?<lastField>\\d{1,9})(?:\\.(?<lastByte>\\d{1,9}))?(?<lastOrder>[nr]*))?)(?:\\s+|$)");

    /** Parses a setting such as {@code -k1,1 -k2,2nr}. A lone -n or -r holds for the parts that have neither. */
    static List<KeyPart> of(Setting setting, Map<String, String> options, Separator separator) {
        final String text = setting.in(options).orElse("").strip();
        final List<KeyPart> parts = new ArrayList<>();
        final StringBuilder forAll = new StringBuilder();
        final Matcher option = OPTION.matcher(text);
        for (int at = 0; at < text.length(); at = option.end()) {
            if (!option.region(at, text.length()).lookingAt()) {
                throw setting.wrong(options, "which cannot be read from '" + text.substring(at).split("\\s", 2)[0]
                    + "' on; give -n, -r, -nr or -kFIELD[.BYTE][nr][,FIELD[.BYTE][nr]], counted from 1");
            }
            if (option.group("all") != null) {
                forAll.append(option.group("all"));
            } else {
                parts.add(new KeyPart(separator, number(option, "field", 1), number(option, "byte", 1),
                    number(option, "lastField", 0), number(option, "lastByte", 0), false, false)
                    .orIn(option.group("order") + Objects.toString(option.group("lastOrder"), "")));
            }
        }
        if (parts.isEmpty() && !text.isEmpty()) {
            parts.add(firstFields(0, separator));
        }
        return parts.stream().map(part -> part.orIn(forAll.toString())).toList();
    }

    static KeyPart firstFields(int count, Separator separator) {
        return new KeyPart(separator, 1, 1, count, 0, false, false);
    }

    private static int number(Matcher option, String group, int otherwise) {
        return option.group(group) == null ? otherwise : Integer.parseInt(option.group(group));
    }

    private KeyPart orIn(String order) {
        return numeric || reverse ? this
            : new KeyPart(separator, firstField, firstByte, lastField, lastByte, order.contains("n"),
                order.contains("r"));
    }

    boolean touches(int field) {
        return firstField <= field && (lastField == 0 || field <= lastField);
    }

    boolean endsBeforeItStarts() {
        return lastField != 0
            && (lastField < firstField || (lastField == firstField && lastByte != 0 && lastByte < firstByte));
    }

    /** Returns the index of the part's first byte, or {@link #MISSING}. */
    public int from(byte[] key, int keyFrom, int keyTo) {
        final long first = (long) startOf(firstField, key, keyFrom, keyTo) + firstByte - 1;
        return first < keyTo ? (int) first : MISSING;
    }

    /** Returns the index behind the part's last byte. It lies before {@link #from} if the part ends too early. */
    public int to(byte[] key, int keyFrom, int keyTo) {
        if (lastField == 0) {
            return keyTo;
        }
        return lastByte == 0 ? separator.endOf(lastField, key, keyFrom, keyTo)
            : (int) Math.min(keyTo, (long) startOf(lastField, key, keyFrom, keyTo) + lastByte);
    }

    private int startOf(int field, byte[] key, int keyFrom, int keyTo) {
        return field == 1 ? keyFrom : separator.endOf(field - 1, key, keyFrom, keyTo) + separator.bytes().length;
    }
}
