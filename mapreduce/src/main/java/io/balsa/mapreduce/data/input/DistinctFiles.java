package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.balsa.mapreduce.data.input.InputFiles.Status;

/**
 * Collects the files of a job, each once. Of several names for a file it keeps the one with the fewest symbolic links,
 * and then the least, so the name that mappers see does not depend on the order of a listing.
 */
final class DistinctFiles {
    private static final int MAX_NAMED_LINKS = 10;

    private final InputFiles files;
    private final Map<String, Status> byRealName = new LinkedHashMap<>();
    private final Map<String, Boolean> isLinkByFolder = new HashMap<>();
    private final Set<String> repeatingLinks = new TreeSet<>(Names::compare);

    DistinctFiles(InputFiles files) {
        this.files = files;
    }

    void add(Status file, String realName) throws IOException {
        // Most files have their real name, and a job may list millions: one string serves as both.
        final Status earlier = byRealName.putIfAbsent(realName.equals(file.name()) ? file.name() : realName, file);
        if (earlier == null || earlier.name().equals(file.name())) {
            return;
        }
        final List<String> links = linksIn(file);
        final List<String> earlierLinks = linksIn(earlier);
        final boolean replaces = links.size() == earlierLinks.size() ? Names.compare(file.name(), earlier.name()) < 0
            : links.size() < earlierLinks.size();
        if (replaces) {
            byRealName.put(realName, file);
        }
        noteRepeat(replaces ? file : earlier, replaces ? earlier : file);
    }

    /** Notes the link that gives a file or folder its second name. */
    void noteRepeat(Status kept, Status dropped) throws IOException {
        final List<String> keptLinks = linksIn(kept);
        linksIn(dropped).stream().filter(link -> !keptLinks.contains(link)).findFirst().ifPresent(repeatingLinks::add);
    }

    /** Returns the files in the order in which they were first added. */
    Collection<Status> all() {
        return byRealName.values();
    }

    List<String> warnings() {
        final List<String> lines = new ArrayList<>();
        repeatingLinks.stream().limit(MAX_NAMED_LINKS).forEach(link -> lines.add("the symbolic link " + link
            + " leads to input that the job has under another name; each file is read once"));
        if (repeatingLinks.size() > MAX_NAMED_LINKS) {
            lines.add(repeatingLinks.size() + " symbolic links in all repeat input; each file is read once");
        }
        return lines;
    }

    /** Returns the symbolic links on the way to a file, from the root down. */
    private List<String> linksIn(Status file) throws IOException {
        final String name = file.name();
        final List<String> links = new ArrayList<>();
        for (int end = name.indexOf('/', Names.rootLength(name) + 1); end >= 0; end = name.indexOf('/', end + 1)) {
            final String folder = name.substring(0, end);
            if (isLink(folder)) {
                links.add(folder);
            }
        }
        if (file.link()) {
            links.add(name);
        }
        return links;
    }

    private boolean isLink(String folder) throws IOException {
        Boolean isLink = isLinkByFolder.get(folder);
        if (isLink == null) {
            isLink = files.status(folder).filter(Status::link).isPresent();
            isLinkByFolder.put(folder, isLink);
        }
        return isLink;
    }
}
