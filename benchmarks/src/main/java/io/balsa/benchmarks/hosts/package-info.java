/**
 * Makes several hosts on one Linux computer, joined by an emulated link. The package depends on the JDK alone. It needs
 * root, {@code /dev/net/tun}, util-linux, iproute2 and a C compiler.
 *
 * <p>Each of the {@link io.balsa.benchmarks.hosts.Hosts} is a network namespace without a name or a route out, so the
 * kernel removes it with its last process.
 *
 * <p>One process, {@code emulator.c}, carries all packets, so the kernel needs no netem. Each host sends through one
 * tail-drop queue at the rate of the {@link io.balsa.benchmarks.hosts.Link}: a leader's followers share that rate. A
 * packet is then lost by chance, or arrives half a round trip later. TCP and UDP alike travel as single IPv4 packets of
 * at most 1,500 bytes, without offloads; rates and counts include the IP header. While packets of 1,000 bytes or more
 * flow, the emulator pauses for 150 us between batches, which saves CPU time and adds that much jitter at both ends.
 */
package io.balsa.benchmarks.hosts;
