package io.balsa.mapreduce.data.input;

/** Takes apart and compares the names of {@link InputFiles}, which are text so that URIs pass through. */
final class Names {
    private Names() {
    }

    static String child(String folder, String name) {
        return folder.endsWith("/") ? folder + name : folder + "/" + name;
    }

    static String last(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** Returns the length of {@code /} or {@code scheme://authority/} at the start of a name. */
    static int rootLength(String name) {
        final int slash = name.indexOf('/');
        final int end = slash > 0 && name.startsWith("://", slash - 1) ? name.indexOf('/', slash + 2) : slash;
        return end < 0 ? name.length() : end + 1;
    }

    /** Tells whether a name is that of the folder, or of something below it. */
    static boolean isWithin(String name, String folder) {
        return name.startsWith(folder)
            && (name.length() == folder.length() || folder.endsWith("/") || name.charAt(folder.length()) == '/');
    }

    /** Returns what follows the folder in a name that is within it. */
    static String below(String name, String folder) {
        return name.substring(Math.min(name.length(), folder.length() + (folder.endsWith("/") ? 0 : 1)));
    }

    /** Compares names as their bytes in UTF-8 compare, where surrogates come last. */
    static int compare(String one, String other) {
        final int common = Math.min(one.length(), other.length());
        for (int i = 0; i < common; i++) {
            if (one.charAt(i) != other.charAt(i)) {
                return Integer.compare(one.codePointAt(i), other.codePointAt(i));
            }
        }
        return one.length() - other.length();
    }
}
