package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeSet;
import java.util.regex.PatternSyntaxException;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.data.input.InputFiles.Kind;
import io.balsa.mapreduce.data.input.InputFiles.Status;
import io.balsa.mapreduce.task.JobFiles;

/** Finds the files that one input of a job stands for: a file, a folder, or a glob. */
final class InputSearch {
    private static final String GLOB_CHARACTERS = "*?[{";
    private static final String ANY_DEPTH = "**";
    /** The order in which {@link DistinctFiles} prefers the files of these folders. A folder precedes its entries. */
    private static final Comparator<Place> BEST_NAME_FIRST =
        Comparator.comparingInt(Place::links).thenComparing(folder -> folder.status.name() + "/", Names::compare);

    private final String input;
    private final InputFiles files;
    private final OwnFiles own;
    private final DistinctFiles distinct;
    private final List<Place> found = new ArrayList<>();
    private final List<Repeat> repeats = new ArrayList<>();
    private boolean metOwn;

    /** A file or folder, with its real name and the number of symbolic links that the search followed to it. */
    private record Place(Status status, String real, int links) {
        boolean isFolder() {
            return status.kind() == Kind.FOLDER;
        }
    }

    /** Two names of one folder. */
    private record Repeat(Status walked, Status skipped) {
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
        final InputSearch search = new InputSearch(input, files, own, distinct);
        for (final Place file : search.find()) {
            distinct.add(file.status, file.real);
        }
        search.noteRepeats();
    }

    /** A second name of a folder deserves a warning only if the job reads a file there. */
    private void noteRepeats() throws IOException {
        if (repeats.isEmpty()) {
            return;
        }
        final NavigableSet<String> names = new TreeSet<>();
        found.forEach(file -> names.add(file.status.name()));
        for (final Repeat repeat : repeats) {
            final String prefix = Names.child(repeat.walked.name(), "");
            final String next = names.ceiling(prefix);
            if (next != null && next.startsWith(prefix)) {
                distinct.noteRepeat(repeat.walked, repeat.skipped);
            }
        }
    }

    private List<Place> find() throws IOException {
        final Optional<Status> plain = files.status(input);
        if (plain.isPresent() && plain.get().kind() == Kind.STREAM) {
            return List.of(resolve(plain.get(), 0));
        }
        if (plain.isPresent() && isMarker(plain.get())) {
            return List.of(); // a shell has expanded out/*
        }
        if (plain.isPresent()) {
            add(List.of(resolve(plain.get(), 0)));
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
        return List.copyOf(found);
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
        List<Place> places = List.of(resolve(first.get(), 0));
        for (final String part : parts) {
            final List<Place> deeper = new ArrayList<>();
            final List<Place> folders = places.stream().filter(Place::isFolder).toList();
            if (part.equals(ANY_DEPTH)) {
                walk(folders, deeper, new ArrayList<>());
            } else {
                for (final Place place : folders) {
                    descend(place, part, deeper);
                }
            }
            places = deeper;
        }
        add(places);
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
        final Optional<Status> literal = literal(folder.status.name(), part);
        if (literal.isPresent()) {
            deeper.add(resolve(literal.get(), folder.links));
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
        return entry.link() ? resolve(entry, folder.links)
            : new Place(entry, Names.child(folder.real, Names.last(entry.name())), folder.links);
    }

    private Place resolve(Status status, int linksAbove) throws IOException {
        final int links = linksAbove + (status.link() ? 1 : 0);
        try {
            final String real = files.realName(status.name());
            return new Place(status, real, real.equals(status.name()) ? 0 : links); // .. drops the links before it
        } catch (final IOException e) {
            if (status.kind() != Kind.STREAM) {
                throw e;
            }
            return new Place(status, status.name(), links); // the real name of a pipe may be no path
        }
    }

    private void add(List<Place> places) throws IOException {
        for (final Place place : places) {
            if (!place.isFolder() && !isMarker(place.status) && !isOwn(place)) {
                found.add(place);
            }
        }
        walk(places.stream().filter(Place::isFolder).toList(), new ArrayList<>(), found);
    }

    private boolean isOwn(Place place) {
        final boolean isOwn = own.holds(place.real);
        metOwn |= isOwn;
        return isOwn;
    }

    /** Collects the roots and all below them. It lists each real folder once, under the best of its names. */
    private void walk(List<Place> roots, List<Place> folders, List<Place> others) throws IOException {
        final Map<String, Status> walkedByRealName = new HashMap<>();
        final Queue<Place> waiting = new PriorityQueue<>(BEST_NAME_FIRST);
        roots.stream().filter(root -> !isOwn(root)).forEach(waiting::add);
        while (!waiting.isEmpty()) {
            final Place folder = waiting.remove();
            final Status walked = walkedByRealName.putIfAbsent(folder.real, folder.status);
            if (walked == null) {
                folders.add(folder);
                list(folder, waiting, others);
            } else if (!walked.name().equals(folder.status.name())) {
                repeats.add(new Repeat(walked, folder.status));
            }
        }
    }

    private void list(Place folder, Queue<Place> folders, List<Place> others) throws IOException {
        for (final Status entry : files.list(folder.status.name())) {
            if (!isHidden(Names.last(entry.name()))) {
                final Place place = place(folder, entry);
                if (!isOwn(place)) {
                    (place.isFolder() ? folders : others).add(place);
                }
            }
        }
    }
}
