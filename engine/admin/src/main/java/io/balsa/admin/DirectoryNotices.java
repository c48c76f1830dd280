package io.balsa.admin;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.mmap.shared.DataFolder;
import io.balsa.node.OpenNode;
import io.balsa.raft.shared.WrongClusterId;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Storage;

/** Tells an operator what a start did to a member's directory, and what the member may do until it is complete. */
public final class DirectoryNotices {
    private final String name;
    private final Path dir;
    private final Storage.Identity identity;
    private final List<String> lines = new ArrayList<>();

    private DirectoryNotices(String name, Path dir, Storage.Identity identity) {
        this.name = name;
        this.dir = dir;
        this.identity = identity;
    }

    /**
     * Returns a line for each notice.
     *
     * @param name    of the member, such as "node 3"
     * @param rebuild whether the start was asked to rebuild the directory
     */
    public static List<String> of(String name, Path dir, OpenNode node, boolean rebuild) {
        final DirectoryNotices notices = new DirectoryNotices(name, dir, node.storage().identity());
        final Storage.Standing standing = notices.identity.standing();
        if (rebuild && node.preparation() == OpenNode.Preparation.NONE
            && (standing == Storage.Standing.FOLLOWER || standing == Storage.Standing.JOINING)) {
            return List.of("directory " + dir + " is sound and has never voted: if it stands in for a voter's lost "
                + "directory, " + name + " votes once it has caught up and all other voters have answered");
        }
        notices.addPreparation(node.preparation(), rebuild);
        notices.addStanding();
        return notices.lines;
    }

    /** Returns what to do about a member whose standing is {@link Storage.Standing#FOLLOWER}. */
    public static String neverVotes(String name) {
        return name + " never votes, since it first started on an empty directory: stop it, and start it with "
            + "--rebuild; if the whole group is new, empty its directory and give --bootstrap";
    }

    private void addPreparation(OpenNode.Preparation preparation, boolean rebuild) {
        switch (preparation) {
            case NONE -> {
                if (rebuild) {
                    lines.add("directory " + dir + " is sound: --rebuild left it as it is");
                }
            }
            case FORMATTED -> lines.add("directory " + dir + " was empty: " + switch (identity.standing()) {
                case VOTER -> "formatted for a founding member";
                case JOINING -> "formatted for a new member";
                default -> "this node follows but does not vote, since it may have forgotten votes; start with "
                    + "bootstrap only when the whole cluster is new";
            });
            case EMPTIED -> lines.add("directory " + dir + " was emptied to be rebuilt: "
                + (identity.standing() == Storage.Standing.REBUILDING ? "term and vote are kept" : "its votes are lost")
                + placesOfOldFiles());
        }
    }

    private String placesOfOldFiles() {
        final List<String> places =
            Stream.of(dir.resolve("damaged"), DataFolder.LOG.damaged(dir), DataFolder.SNAPSHOTS.damaged(dir))
                .filter(Files::exists).map(Path::toString).toList();
        return places.isEmpty() ? "" : ", its other files are in " + String.join(" and ", places);
    }

    private void addStanding() {
        switch (identity.standing()) {
            case REBUILDING -> lines.add(name + (identity.durability() == Durability.FORCED
                ? " is being rebuilt: it neither votes nor counts until it durably holds"
                : " ended without a clean stop, or is being rebuilt, and may lack writes that it acknowledged: it "
                    + "neither votes nor counts until it holds")
                + " what a majority of the others has confirmed");
            case VOTE_LOST -> lines.add(name + " is being rebuilt and has lost its votes: it "
                + "neither votes nor counts until all other members have answered and it durably holds what a majority "
                + "of them has confirmed");
            case JOINING -> lines.add(name + " is new to its group: it votes once the group has made "
                + "it a voter");
            case FOLLOWER -> lines.add(neverVotes(name) + ". " + OptionNames.translate(WrongClusterId.CURE));
            case VOTER -> {
                // nothing limits it
            }
        }
    }
}
