package io.balsa.mmap.shared;

import java.util.Optional;
import java.util.Set;

import io.balsa.raft.spi.Durability;

/**
 * Holds what a host has read in the directory of one group.
 *
 * @param generation is 0 unless {@code isConfirmed}
 * @param clusterId  is empty if no readable file has it
 * @param durability is empty if the vote file is lost
 * @param founders   the members that count until the log names others; empty if they are unknown
 * @param isDescribed whether the other components are enough for a start; otherwise {@code trouble} says why
 */
public record GroupFolder(String name, long generation, Optional<Long> clusterId, boolean isConfirmed,
                          Optional<Durability> durability, Set<Integer> founders, boolean isDescribed,
                          Optional<String> trouble) {
}
