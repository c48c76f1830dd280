package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.PatternSyntaxException;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.data.input.InputFiles.Kind;
import io.balsa.mapreduce.data.input.InputFiles.Status;
import io.balsa.mapreduce.task.JobFiles;

/** Finds the files that one input of a job stands for: a file, a folder, or a glob. */
final class InputSearch {
    private static final String GLOB_CHARACTERS = "*?[{";
    private static final String ANY_DEPTH = "**";

    private final String input;
    private final InputFiles files;
    private final OwnFiles own;
    private final DistinctFiles distinct;
    private final List<Place> found = new ArrayList<>();
    private boolean metOwn;

    /** A file or folder, with its real name. */
    private record Place(Status status, String real) {
        boolean isFolder() {
            return status.kind() == Kind.FOLDER;
        }
    }

    private InputSearch(String input, InputFiles files, OwnFiles own, DistinctFiles distinct) {
        this.input = input;
        this.files = files;
        this.own = own;
        this.distinct = distinct;
    }

    /**
     * Adds the files to {@code distinct} in any order; none only if the input names the marker of an output.
     *
     * @throws InvalidJobException if the input stands for no file
     */
    static void find(String input, InputFiles files, OwnFiles own, DistinctFiles distinct) throws IOException {
        for (final Place file : new InputSearch(input, files, own, distinct).find()) {
            distinct.add(file.status, file.real);
        }
    }

    private List<Place> find() throws IOException {
        final Optional<Status> plain = files.status(input);
        if (plain.isPresent() && plain.get().kind() == Kind.STREAM) {
            return List.of(resolve(plain.get()));
        }
        if (plain.isPresent() && isMarker(plain.get())) {
            return List.of(); // a shell has expanded out/*
        }
        if (plain.isPresent()) {
            add(resolve(plain.get()));
        } else if (isGlob(input)) {
            expand();
        }
        if (found.isEmpty()) {
            throw new InvalidJobException(metOwn
                ? "input " + input + " holds only this job's own output or work; choose another folder for them"
                : plain.isPresent() ? "folder " + plain.get().name() + " of an input holds no file, apart from names "
                    + "that begin with . or _; give a file, a glob in quotes or another folder"
                    : "no file matches input " + input + "; give a file or a glob in quotes");
        }
        return found;
    }

    private static boolean isGlob(String name) {
        return name.chars().anyMatch(c -> GLOB_CHARACTERS.indexOf(c) >= 0);
    }

    private static boolean isMarker(Status file) {
        return file.kind() == Kind.FILE && file.name().endsWith("/" + JobFiles.SUCCESS);
    }

    private static boolean isHidden(String name) {
        return name.startsWith(".") || name.startsWith("_");
    }

    private void expand() throws IOException {
        final int root = Names.rootLength(input);
        final List<String> parts = parts(input.substring(root));
        String folder = input.substring(0, root);
        while (parts.size() > 1 && (!isGlob(parts.getFirst()) || literal(folder, parts.getFirst()).isPresent())) {
            folder = Names.child(folder, parts.removeFirst());
        }
        final Optional<Status> first = files.status(folder);
        if (first.isEmpty()) {
            return;
        }
        List<Place> places = List.of(resolve(first.get()));
        for (final String part : parts) {
            final List<Place> deeper = new ArrayList<>();
            for (final Place place : places) {
                if (place.isFolder()) {
                    descend(place, part, deeper);
                }
            }
            places = deeper;
        }
        for (final Place place : places) {
            add(place);
        }
    }

    /** Spells {@code **.log} out as {@code **} and {@code *.log}; a last {@code **} is the same as {@code *}. */
    private static List<String> parts(String path) {
        final List<String> parts = new ArrayList<>();
        for (final String part : path.split("/", -1)) {
            if (part.startsWith(ANY_DEPTH) && !part.equals(ANY_DEPTH)) {
                parts.addAll(List.of(ANY_DEPTH, part.substring(1)));
            } else if (!part.isEmpty()) {
                parts.add(part);
            }
        }
        if (!parts.isEmpty() && parts.getLast().equals(ANY_DEPTH)) {
            parts.set(parts.size() - 1, "*");
        }
        return parts;
    }

    private Optional<Status> literal(String folder, String part) throws IOException {
        return files.status(Names.child(folder, part));
    }

    private void descend(Place folder, String part, List<Place> deeper) throws IOException {
        if (part.equals(ANY_DEPTH)) {
            walk(folder, new HashSet<>(), deeper, new ArrayList<>());
            return;
        }
        final Optional<Status> literal = literal(folder.status.name(), part);
        if (literal.isPresent()) {
            deeper.add(resolve(literal.get()));
        } else if (isGlob(part)) {
            final PathMatcher matcher = matcher(part);
            for (final Status entry : files.list(folder.status.name())) {
                // As in a shell: what begins with a dot is only matched by a pattern that does, too.
                final String name = Names.last(entry.name());
                // Other tools keep unfinished output in folders such as _temporary.
                final boolean hidden = name.startsWith(".") || (name.startsWith("_") && entry.kind() == Kind.FOLDER);
                if ((!hidden || spellsOut(part, name.charAt(0))) && matcher.matches(asPath(name))) {
                    deeper.add(place(folder, entry));
                }
            }
        }
    }

    /** Tells whether a pattern, or one of the alternatives with which it begins, has this first character. */
    private static boolean spellsOut(String part, char first) {
        return part.charAt(0) == first
            || (part.startsWith("{") && (part.charAt(1) == first || part.contains("," + first)));
    }

    private PathMatcher matcher(String part) {
        if (part.replaceAll("\\\\.|\\[[^]]*]", "?").contains(ANY_DEPTH)) {
            throw new InvalidJobException("input " + input + " has ** inside the name " + part
                + "; write * within a name, and **/ for folders of any depth");
        }
        try {
            return FileSystems.getDefault().getPathMatcher("glob:" + part);
        } catch (final PatternSyntaxException e) {
            throw new InvalidJobException("input " + input + " is no glob: " + e.getDescription() + " in " + part, e);
        }
    }

    /** A name that this process cannot encode must still be matched, so that the job is refused and loses no file. */
    private static Path asPath(String name) {
        try {
            return Path.of(name);
        } catch (final InvalidPathException e) {
            return Path.of(name.replaceAll("[^ -~]", "?"));
        }
    }

    private Place place(Place folder, Status entry) throws IOException {
        return entry.link() ? resolve(entry) : new Place(entry, Names.child(folder.real, Names.last(entry.name())));
    }

    private Place resolve(Status status) throws IOException {
        try {
            return new Place(status, files.realName(status.name()));
        } catch (final IOException e) {
            if (status.kind() != Kind.STREAM) {
                throw e;
            }
            return new Place(status, status.name()); // the real name of a pipe may be no path
        }
    }

    private void add(Place place) throws IOException {
        if (place.isFolder()) {
            walk(place, new HashSet<>(), new ArrayList<>(), found);
        } else if (!isMarker(place.status) && !isOwn(place)) {
            found.add(place);
        }
    }

    private boolean isOwn(Place place) {
        final boolean isOwn = own.holds(place.real);
        metOwn |= isOwn;
        return isOwn;
    }

    /** Collects a folder and all below it. A link to a folder that is being walked brings nothing new. */
    private void walk(Place folder, Set<String> above, List<Place> folders, List<Place> others) throws IOException {
        if (isOwn(folder)) {
            return;
        }
        if (!above.add(folder.real)) {
            distinct.noteLoop(folder.status);
            return;
        }
        folders.add(folder);
        for (final Status entry : files.list(folder.status.name())) {
            if (!isHidden(Names.last(entry.name()))) {
                final Place place = place(folder, entry);
                if (place.isFolder()) {
                    walk(place, above, folders, others);
                } else if (!isOwn(place)) {
                    others.add(place);
                }
            }
        }
        above.remove(folder.real);
    }
}
