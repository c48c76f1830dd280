package io.balsa.mapreduce.samples;

import java.util.function.Consumer;

import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.internal.JobSpec;

/**
 * Finds words: the longest runs of letters, each letter with its combining marks, such as accents and the vowel signs
 * of Hindi and Thai. In the lab, and in a stored job without {@link JobSpec#MARKS_IN_WORDS}, a mark ends a word.
 */
final class LetterRuns {
    private LetterRuns() {
    }

    static boolean endAtMarks(TaskContext context) {
        return context.isLab() || !Boolean.parseBoolean(context.option(JobSpec.MARKS_IN_WORDS, ""));
    }

    static boolean isLetter(int character, boolean orMark) {
        // Most are of the small alphabet, and found without a look into Unicode's tables.
        return character < 0x80 ? (character | 0x20) >= 'a' && (character | 0x20) <= 'z'
            : Character.isLetter(character) || orMark && isMark(character);
    }

    private static boolean isMark(int character) {
        final int type = Character.getType(character);
        return type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK
            || type == Character.ENCLOSING_MARK;
    }

    static void of(String text, boolean endAtMarks, Consumer<String> words) {
        final int length = text.length();
        int start = -1;
        int at = 0;
        while (at < length) {
            final char unit = text.charAt(at);
            // A pair of surrogates is one character; looking for one only where there can be one keeps the rest fast.
            final int character = Character.isHighSurrogate(unit) ? text.codePointAt(at) : unit;
            if (isLetter(character, start >= 0 && !endAtMarks)) {
                if (start < 0) {
                    start = at;
                }
            } else if (start >= 0) {
                words.accept(text.substring(start, at));
                start = -1;
            }
            at += Character.charCount(character);
        }
        if (start >= 0) {
            words.accept(text.substring(start));
        }
    }
}
