package io.balsa.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/** Reads a Markdown page. Indented blocks count as shell commands; a fenced block names its language. */
record Page(Path file, String text) {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    static Page of(Path file) {
        return new Page(file, read(file));
    }

    static List<Page> all() {
        return in(ROOT);
    }

    /** Returns the pages of a checkout or of an unpacked archive. */
    static List<Page> in(Path root) {
        return Stream.concat(list(root), list(root.resolve("docs"))).filter(file -> file.toString().endsWith(".md"))
            .map(Page::of).toList();
    }

    /** Returns the files of the checkout with this ending, without hidden and built ones. */
    static List<Path> sources(String ending) {
        return below(ROOT).filter(file -> file.toString().endsWith(ending)).toList();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the part under a heading of the second level. */
    Page section(String heading) {
        return new Page(file, text.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0]);
    }

    List<String> fenced(String language) {
        return nodes(FencedCodeBlock.class).filter(block -> block.getInfo().equals(language))
            .map(FencedCodeBlock::getLiteral).toList();
    }

    String shell() {
        return Stream.concat(nodes(IndentedCodeBlock.class).map(IndentedCodeBlock::getLiteral), fenced("sh").stream())
            .collect(Collectors.joining());
    }

    List<String> inlineCode() {
        return nodes(Code.class).map(Code::getLiteral).toList();
    }

    List<String> links() {
        return Stream.concat(nodes(Link.class).map(Link::getDestination), nodes(Image.class).map(Image::getDestination))
            .toList();
    }

    /** Returns the local links whose file or heading is missing. */
    List<String> brokenLinks() {
        return links().stream().filter(link -> !link.contains("://")).filter(link -> {
            final String[] parts = link.split("#", 2);
            final Path target = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]);
            return !Files.exists(target) || (parts.length > 1 && !of(target).anchors().contains(parts[1]));
        }).toList();
    }

    /** Returns the anchors that GitHub gives to the headings. */
    List<String> anchors() {
        return nodes(Heading.class).map(heading -> tree(heading).map(Page::literal).collect(Collectors.joining()))
            .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-')).toList();
    }

    @Override
    public String toString() {
        return ROOT.relativize(file).toString();
    }

    private <T extends Node> Stream<T> nodes(Class<T> kind) {
        return tree(Parser.builder().build().parse(text)).filter(kind::isInstance).map(kind::cast);
    }

    private static Stream<Node> tree(Node node) {
        return Stream.concat(Stream.of(node),
            Stream.iterate(node.getFirstChild(), Objects::nonNull, Node::getNext).flatMap(Page::tree));
    }

    private static String literal(Node node) {
        return switch (node) {
            case Text words -> words.getLiteral();
            case Code code -> code.getLiteral();
            default -> "";
        };
    }

    private static Stream<Path> below(Path folder) {
        return list(folder).filter(file -> !file.getFileName().toString().matches("\\..*|target"))
            .flatMap(file -> Files.isDirectory(file) ? below(file) : Stream.of(file));
    }

    private static Stream<Path> list(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList().stream();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
